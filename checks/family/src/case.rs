//! A *case* is a model of a cluster, together with a name and the properties to check in it.

use std::fmt;
use std::sync::Arc;

use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Cluster, Property, Verdict};

use crate::explore::{AnyCluster, Explorable};
use crate::invariants::Invariant;
use crate::schedule::{Allowance, Job};
use crate::verdict::Statement;
use crate::walks::Place;

/// A named cluster with its properties, independent of the protocol's type.
#[derive(Clone)]
pub struct Case {
    /// The name in reports and on the command line.
    pub name: &'static str,
    /// The properties, in the cluster's order. The last checks the search's own assumption that
    /// obsolete messages are ignored.
    pub statements: Vec<Statement>,
    /// The model to explore.
    pub cluster: Arc<dyn Explorable>,
}

impl Case {
    /// Creates the case of `cluster`, and appends the property that obsolete messages are ignored.
    pub(crate) fn of(name: &'static str, mut cluster: Cluster<Erased>) -> Self {
        let statements = cluster.properties.iter().map(Statement::of);
        let statements = statements.chain([Statement::foundation::<Erased>()]).collect();
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        Self { name, statements, cluster: AnyCluster(cluster).shared() }
    }

    /// The same case with the invariant `name` as its first property. `None` if it has a property
    /// of that name, or if its protocol has no such invariant.
    #[must_use]
    pub fn with_invariant(&self, name: &str, is_liveness: bool) -> Option<Self> {
        self.statements.iter().all(|it| it.name != name).then_some(())?;
        let AnyCluster(cluster) = self.cluster.any()?;
        (Invariant::named(name).is_some() || cluster.data_losses().any(|it| it == name))
            .then_some(())?;
        let cluster = cluster.with_invariant(name, is_liveness)?;
        let statements = [&[Statement::of(&cluster.properties[0])], &self.statements[..]].concat();
        Some(Self { name: self.name, statements, cluster: AnyCluster(cluster).shared() })
    }

    /// Borrows the case in the form that random walks take.
    #[must_use]
    pub fn place(&self) -> Place<'_> {
        Place { name: self.name, statements: &self.statements, cluster: &*self.cluster }
    }

    /// The job that explores this case, and expects the `claimed` verdict, if any, for every
    /// property.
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
