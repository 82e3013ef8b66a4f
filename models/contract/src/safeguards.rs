//! Safeguards are safety mechanisms that the model checker can turn off, to show which bug each one
//! prevents. This module provides the code with which a protocol declares its safeguards, so that
//! they work the same way in every protocol.

/// Declares the safeguards of a protocol, each with what it does: `Safeguard`, and `Safeguards`,
/// the set of those that are on.
#[macro_export]
macro_rules! safeguards {
    ($($(#[doc = $what:literal])* $name:ident,)+) => {
        /// A mechanism that a scenario can switch off and a node cannot. Each has a scenario that
        /// fails without it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, ::serde::Serialize)]
        pub enum Safeguard {
            $($(#[doc = $what])* $name,)+
        }

        impl Safeguard {
            /// Every safeguard.
            pub const ALL: &[Self] = &[$(Self::$name),+];
            /// What each of them does, in the same order.
            pub const ABOUT: &[&str] = &[$(concat!($($what),*)),+];
        }

        /// The safeguards that are on.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub struct Safeguards {
            off: u64,
        }

        impl Safeguards {
            /// All of them: what a node has.
            pub const ALL: Self = Self { off: 0 };

            /// Whether `safeguard` is on.
            #[must_use]
            pub const fn contain(self, safeguard: Safeguard) -> bool {
                self.off & (1 << safeguard as u64) == 0
            }

            /// These without `safeguard`: only for models, to see what it is for.
            #[cfg(any(test, feature = "model-checking"))]
            #[must_use]
            pub const fn without(self, safeguard: Safeguard) -> Self {
                Self { off: self.off | 1 << safeguard as u64 }
            }
        }

        #[cfg(feature = "model-checking")]
        impl $crate::settings::Switches for Safeguards {
            fn all() -> Vec<(String, &'static str)> {
                let names = Safeguard::ALL.iter().map(|it| format!("{it:?}"));
                names.zip(Safeguard::ABOUT.iter().copied()).collect()
            }

            fn off(&self) -> u64 {
                self.off
            }

            fn with_off(off: u64) -> Self {
                Self { off }
            }
        }

        /// As the list of those that are off.
        impl ::serde::Serialize for Safeguards {
            fn serialize<S: ::serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let off = Safeguard::ALL.iter().filter(|one| !self.contain(**one));
                let off: Vec<_> = off.collect();
                serializer.serialize_newtype_struct("Safeguards", &off)
            }
        }
    };
}
