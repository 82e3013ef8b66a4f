//! Deprecated wrappers around the package `holdfast-servers`, which keep the paths of earlier
//! releases working.

/// The names of all databases whose servers can be started.
#[doc(hidden)]
#[deprecated = "use `holdfast_servers::names`"]
pub fn names() -> impl Iterator<Item = &'static str> {
    holdfast_servers::names()
}

/// Installed servers.
#[doc(hidden)]
#[deprecated = "use `holdfast_servers::installed`"]
pub mod installed {
    use crate::error::Failure;

    /// See [`holdfast_servers::installed::differences`].
    pub fn differences(name: &str) -> Result<Option<(String, Vec<String>)>, Failure> {
        holdfast_servers::installed::differences(name)
    }
}
