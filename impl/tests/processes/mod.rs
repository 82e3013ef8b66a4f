//! Tests with real processes on loopback.

mod answers;
mod backup;
mod certification;
mod chaos;
mod cluster;
mod convergent;
mod demo;
mod encryption;
mod everyday;
mod expiry;
mod faults;
mod forgetful_disk;
mod growth;
mod home_region;
mod leaderless;
mod leaders;
mod locking;
mod lost_disk;
mod names;
mod operations;
mod other_hosts;
mod reenact;
mod relay;
mod restored;
mod serving;
mod strangers;
