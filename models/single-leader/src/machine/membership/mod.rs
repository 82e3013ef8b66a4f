//! Who the members are, and how that changes.

mod one_at_a_time;
mod joint;
mod witnesses;
