//! A *case* is a model of a cluster, together with a name and the properties to check in it.

use std::fmt;
use std::sync::Arc;

use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Cluster, Property, Verdict};

use crate::explore::{AnyCluster, Explorable};
use crate::schedule::{Allowance, Job};
use crate::verdict::Statement;
use crate::walks::Place;

/// A cluster that is explored, walked through, shrunk and saved, whatever its protocol.
#[derive(Clone)]
pub struct Case {
    /// Its name.
    pub name: &'static str,
    /// Its properties, in the order of judgement. The last is the foundation of the search.
    pub statements: Vec<Statement>,
    /// The cluster.
    pub cluster: Arc<dyn Explorable>,
}

impl Case {
    /// The case of a cluster with its properties. The foundation of the search is added.
    pub(crate) fn of(name: &'static str, mut cluster: Cluster<Erased>) -> Self {
        let statements = cluster.properties.iter().map(Statement::of);
        let statements = statements.chain([Statement::foundation::<Erased>()]).collect();
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        Self { name, statements, cluster: AnyCluster(cluster).shared() }
    }

    /// The same, for random walks.
    #[must_use]
    pub fn place(&self) -> Place<'_> {
        Place { name: self.name, statements: &self.statements, cluster: &*self.cluster }
    }

    /// The job that explores it, with the same claim for all properties or none.
    #[must_use]
    pub fn job(&self, claimed: Option<Verdict>, time: Allowance) -> Job<'_> {
        let claims = self.statements.iter().map(|statement| (*statement, claimed)).collect();
        Job { name: self.name, cluster: &*self.cluster, claims, time, ends_early: false }
    }
}

impl fmt::Debug for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Case").field("name", &self.name).finish_non_exhaustive()
    }
}
