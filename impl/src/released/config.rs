//! The public functions that read a cluster file and open a node. They only know the settings that
//! [`Cluster`] has.

use std::path::Path;
use std::sync::mpsc::Receiver;

use crate::config::{
    Chosen, Cluster, ConfigError, Configuration, HostNames, Policies, WrongPolicy, deadline,
};
use crate::hosted::Hosted;
use crate::node::{Node, Options, StartError};

fn with_defaults<F: Clone>(cluster: &Cluster<F>) -> Configuration<F> {
    Configuration { cluster: cluster.clone(), deadline: deadline::by_default(&cluster.timers) }
}

impl Cluster {
    /// Reads a cluster file. Host names without an address are not an error: see
    /// [`Named::is_found`](crate::config::Named::is_found).
    ///
    /// # Errors
    /// If it cannot be read, or is invalid.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Ok(Configuration::load(path, HostNames::Awaited)?.cluster)
    }

    /// Reads a cluster file whose host names all have to have an address now.
    ///
    /// # Errors
    /// If it cannot be read, is invalid, or has a host name without an address.
    pub fn load_with_all_names(path: &Path) -> Result<Self, ConfigError> {
        Ok(Configuration::load(path, HostNames::Resolved)?.cluster)
    }

    /// Parses a cluster file without resolving host names. `path` is for errors, and for the path
    /// of the key file.
    ///
    /// # Errors
    /// If it is invalid.
    pub fn parse(path: &Path, text: &str) -> Result<Self, ConfigError> {
        Ok(Configuration::parse(path, text, HostNames::Refused)?.cluster)
    }
}

impl<F> Cluster<F> {
    /// Reads the cluster file of a user-defined protocol. `choose` makes the configuration from the
    /// policies and the number of replicas.
    ///
    /// # Errors
    /// If the file cannot be read, or is invalid.
    pub fn load_own(
        path: &Path,
        name: &str,
        choose: impl FnOnce(&Policies, u8) -> Result<F, WrongPolicy>,
    ) -> Result<Self, ConfigError> {
        Ok(Configuration::load_own(path, name, choose)?.cluster)
    }
}

impl Node {
    /// Opens the disk, the sockets and the trace of a replica, and starts its state machine.
    ///
    /// # Errors
    /// If one of them cannot be opened. Then no message of the protocol was sent.
    pub fn open(cluster: &Cluster, options: &Options) -> Result<Self, StartError> {
        Self::open_with(&with_defaults(cluster), options, None)
    }

    /// Like [`Self::open`], but a timer fires only after its name arrives on `names`: see
    /// [`Driver::hold_timers`](crate::driver::Driver::hold_timers). As in the model's networks,
    /// messages are not bound to one boot of their receiver.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_directed(
        cluster: &Cluster,
        options: &Options,
        names: Receiver<String>,
    ) -> Result<Self, StartError> {
        Self::open_with(&with_defaults(cluster), options, Some(names))
    }

    /// Like [`Self::open`], for a user-defined protocol. With `names`, timers are held as in
    /// [`Self::open_directed`].
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_own<P: Hosted + Chosen>(
        cluster: &Cluster<P>,
        options: &Options,
        names: Option<Receiver<String>>,
    ) -> Result<Self, StartError> {
        Self::open_own_with(&with_defaults(cluster), options, names)
    }
}
