//! Utilities for tests.

pub(crate) mod binary;
pub(crate) mod browser;
pub(crate) mod defined;
pub(crate) mod files;
pub(crate) mod fragile;
pub(crate) mod port;
pub(crate) mod quick;
pub(crate) mod sample;
pub(crate) mod supervised;
