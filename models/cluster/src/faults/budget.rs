//! The fault budget, which limits how many faults of each kind may happen.
//!
//! Each kind of fault is declared once, in [`FaultBudget`], together with the method of
//! [`Environment`] that allows it.

use serde::Serialize;

use crate::Environment;

macro_rules! fault_budget {
    ($(#[$about:meta])* FaultBudget { $($(#[$meaning:meta])* $fault:ident => $with:ident,)+ }) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
        pub struct FaultBudget {
            $($(#[$meaning])* pub $fault: u8,)+
        }

        impl FaultBudget {
            /// No faults.
            pub const NONE: Self = Self { $($fault: 0),+ };

            /// How many are left of each kind, in the order of the fields.
            #[must_use]
            pub const fn each(self) -> [u8; 13] {
                [$(self.$fault),+]
            }

            /// One fault of the kind with the largest limited budget. `None` if every budget is
            /// zero or unlimited.
            #[doc(hidden)]
            #[must_use]
            pub fn one_of_the_most_frequent(self) -> Option<Self> {
                let kinds = [$((self.$fault, Self { $fault: 1, ..Self::NONE })),+];
                let limited = kinds.into_iter().filter(|(count, _)| (1..Self::UNLIMITED).contains(count));
                limited.max_by_key(|(count, _)| *count).map(|(_, one)| one)
            }

            /// For each kind of fault: the method of [`Environment`] that allows it, its number
            /// here, and the budget with `more` of it.
            #[doc(hidden)]
            #[must_use]
            pub const fn each_raised(self, more: u8) -> [(&'static str, u8, Self); 13] {
                [$((stringify!($with), self.$fault, Self { $fault: self.$fault.saturating_add(more), ..self })),+]
            }

            fn with(self, other: Self, each: impl Fn(u8, u8) -> u8) -> Self {
                Self { $($fault: each(self.$fault, other.$fault)),+ }
            }
        }

        impl Environment {$(
            #[doc = concat!("The same, with this [`FaultBudget::", stringify!($fault), "`].")]
            #[must_use]
            pub const fn $with(self, $fault: u8) -> Self {
                Self { faults: FaultBudget { $fault, ..self.faults }, ..self }
            }
        )+}
    };
}

fault_budget! {
    /// How many faults of each kind may still happen. Part of the state, so that bounds are
    /// explicit.
    FaultBudget {
        /// Crashes of a process: what it handed to the operating system survives.
        crashes => with_crashes,
        /// Crashes of a machine: what was not synced is lost.
        unclean_crashes => with_unclean_crashes,
        /// Crashes that empty the disk; the replica restarts under its old identity.
        amnesias => with_amnesias,
        /// Disks that return to an earlier synced state: an older copy, or a log whose end is
        /// missing, which has the same effect.
        forgets => with_older_copies,
        /// Crashes for good: the replica never restarts.
        permanent_crashes => with_permanent_crashes,
        /// Suspicions of a replica, right or wrong.
        suspicions => with_suspicions,
        /// Firings of timers that only repeat messages.
        repeats => with_repeats,
        /// Ticks of any clock.
        ticks => with_ticks,
        /// Clocks that are set back or ahead. A machine that was suspended looks like one whose
        /// clock was set back.
        clock_jumps => with_clock_jumps,
        /// Messages that the network loses for good. A message may stay undelivered without that,
        /// but then the cluster is not at rest. What a crash loses does not count.
        losses => with_losses,
        /// Times that the partition appears. It may heal at any time.
        partitions => with_partitions,
        /// Retries by clients.
        retries => with_retries,
        /// Timeouts of clients, which go on without knowing the result of their request.
        give_ups => with_give_ups,
    }
}

impl FaultBudget {
    /// For [`Self::repeats`] and [`Self::retries`]: no limit.
    pub const UNLIMITED: u8 = u8::MAX;

    /// Whether `price` can be paid.
    #[must_use]
    pub fn covers(self, price: Self) -> bool {
        self.each().into_iter().zip(price.each()).all(|(left, due)| due <= left)
    }

    /// The budget after `price` is paid. Unlimited faults stay unlimited.
    #[must_use]
    pub fn less(self, price: Self) -> Self {
        self.with(price, |left, due| if left == Self::UNLIMITED { left } else { left - due })
    }

    /// Whether any replica may crash: its process, its machine or its disk.
    #[must_use]
    pub const fn allows_crashes(self) -> bool {
        let Self { crashes, unclean_crashes, amnesias, forgets, permanent_crashes, .. } = self;
        crashes > 0 || unclean_crashes > 0 || amnesias > 0 || forgets > 0 || permanent_crashes > 0
    }

    /// The greater number of each kind.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        self.with(other, u8::max)
    }

    /// At most `most` of every kind.
    #[must_use]
    pub fn at_most(self, most: u8) -> Self {
        self.with(self, |left, _| left.min(most))
    }
}

/// Uses one fault up.
pub(crate) fn spend(budget: &mut u8) {
    if *budget != FaultBudget::UNLIMITED {
        *budget = budget.checked_sub(1).expect("an action is offered only within its budget");
    }
}
