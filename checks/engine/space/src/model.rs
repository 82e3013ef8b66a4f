//! Aliases for the cluster's types with the type-erased protocol. This package sees every protocol
//! through that one erased type, so it is compiled only once.

use holdfast_cluster as cluster;
use holdfast_cluster::erased::{AnyMessage, Erased};

pub(crate) type Action = cluster::Action<Erased>;
pub(crate) type Cluster = cluster::Cluster<Erased>;
pub(crate) type Envelope = cluster::Envelope<AnyMessage>;
pub(crate) type Network = cluster::Network<AnyMessage>;
pub(crate) type Place = cluster::erased::KeptPlace<Erased>;
pub(crate) type Property = cluster::Property<Erased>;
pub(crate) type State = cluster::State<Erased>;
