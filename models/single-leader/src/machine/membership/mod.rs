//! Membership: how members are added and removed, and members that store no data.

mod one_at_a_time;
mod joint;
mod witnesses;
