//! The small traits through which the parts of the driver see a protocol.
//!
//! Each is a subset of [`Hosted`], which documents the methods, so a protocol implements only that
//! one public trait. No method here gets a replica: only [`Machine`](super::machine::Machine) holds
//! one.

use holdfast_models::protocol::Protocol;
use holdfast_models::vocabulary::{Author, Dot, ReplicaId};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::config::{Patience, Timers};
use crate::hosted::{Carried, Contents, Hosted, Snapshot};

/// Declares traits, and implements each method by the method of [`Hosted`] with the same name.
macro_rules! views {
    ($(#[$about:meta] trait $view:ident: $base:path {
        $(fn $method:ident($($name:ident: $type:ty),*) $(-> $result:ty)?;)*
    })*) => {$(
        #[$about]
        pub(super) trait $view: $base {
            $(fn $method($($name: $type),*) $(-> $result)?;)*
        }

        impl<P: Hosted> $view for P {
            $(fn $method($($name: $type),*) $(-> $result)? {
                <P as Hosted>::$method($($name),*)
            })*
        }
    )*};
}

views! {
    /// How long timers run.
    trait Timed: Protocol {
        fn patience(self: &Self, timer: Self::Timer, timers: &Timers) -> Patience;
        fn asks_again(self: &Self, timer: Self::Timer) -> bool;
        fn is_put_off(self: &Self, timer: Self::Timer) -> bool;
    }

    /// Which messages may be delayed and merged.
    trait Batched: Protocol {
        fn may_linger(self: &Self, message: &Self::Message) -> bool;
        fn coalesce(self: &Self, earlier: &mut Self::Message, later: Self::Message, room: usize) -> Option<Self::Message>;
    }

    /// Which messages are urgent, and which repeat log entries.
    trait Routed: Batched {
        fn is_control(message: &Self::Message) -> bool;
        fn is_bulky(message: &Self::Message) -> bool;
        fn announced(self: &Self, me: ReplicaId, message: &Self::Message) -> Vec<Dot>;
        fn needs_whole_disk(message: &Self::Message) -> bool;
        fn sign_of_life(message: &Self::Message) -> Option<Self::Message>;
        fn carried(message: &Self::Message) -> Option<Carried>;
        fn leave_out(message: &mut Self::Message, count: usize);
        fn is_refusal(message: &Self::Message) -> bool;
        fn is_background(message: &Self::Message) -> bool;
        fn request_in(message: &Self::Message) -> Option<Author>;
    }

    /// How long messages are taken apart and rebuilt.
    trait Divisible: Protocol<Message: Serialize + DeserializeOwned> {
        fn kind(message: &Self::Message) -> usize;
        fn is_plausible(self: &Self, message: &Self::Message) -> bool;
        fn split(message: &mut Self::Message) -> Option<Self::Message>;
        fn snapshot_in(message: &mut Self::Message) -> Option<Snapshot<'_>>;
        fn take_store(message: &mut Self::Message) -> Option<Contents>;
        fn with_store(message: Self::Message, store: Contents) -> Option<Self::Message>;
        fn without_page(message: &Self::Message) -> Option<Self::Message>;
        fn with_page(self: &Self, message: Self::Message, store: &Contents) -> Option<Self::Message>;
    }

    /// When lazy writes are synced.
    trait Persisted: Protocol<Durable: crate::disk::Journal> {
        fn syncs_at_once(self: &Self) -> bool;
    }
}
