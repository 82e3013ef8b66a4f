//! Adds and removes members, and implements the members that store no data.

mod one_at_a_time;
mod joint;
mod witnesses;
