//! The state of a replica of a user's own protocol, in the form that operators see.

use std::fmt::{self, Debug};
use std::sync::Arc;

use serde::ser::{Serialize, SerializeStruct, Serializer};

/// A copy of a state of any type. It is printed on demand, since observations are frequent.
#[derive(Clone)]
pub struct Printed(Arc<dyn Debug + Send + Sync>);

impl Printed {
    /// A state as `Debug` prints it.
    #[must_use]
    pub fn new(state: impl Debug + Send + Sync + 'static) -> Self {
        Self(Arc::new(state))
    }
}

impl Debug for Printed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl PartialEq for Printed {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || format!("{self:?}") == format!("{other:?}")
    }
}

impl Eq for Printed {}

impl Serialize for Printed {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut told = serializer.serialize_struct("Printed", 1)?;
        told.serialize_field("state", &format!("{:?}", self.0))?;
        told.end()
    }
}
