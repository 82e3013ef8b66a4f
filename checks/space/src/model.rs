//! The cluster's types for the erased protocol. This package uses no others, so it is compiled once for all protocols.

use holdfast_cluster as cluster;
use holdfast_cluster::erased::{AnyMessage, Erased};

pub(crate) type Action = cluster::Action<Erased>;
pub(crate) type Cluster = cluster::Cluster<Erased>;
pub(crate) type Envelope = cluster::Envelope<AnyMessage>;
pub(crate) type Network = cluster::Network<AnyMessage>;
pub(crate) type Place = cluster::erased::KeptPlace<Erased>;
pub(crate) type Property = cluster::Property<Erased>;
pub(crate) type State = cluster::State<Erased>;
