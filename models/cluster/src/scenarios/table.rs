//! Macros for tables of scenarios. `scenarios!` defines a section of scenarios, and `claims!`
//! defines a list of expected verdicts that several scenarios can share.
//!
//! Scenarios are written with a macro because a scenario then takes about seven lines, compared
//! with sixteen as a struct, and because `rustfmt` does not reformat the macro's contents.

/// A section of scenarios, each in a few lines. What it makes is a [`Section`], for a constant.
///
/// ```text
/// const SECTION: Section<SingleLeader> = scenarios! { "Majority";
///     "majority-elects-anybody"
///         "Does an acknowledged write survive if voters ignore the candidate's log?"
///         SingleLeader { voters: Voters::Anybody, ..MAJORITY }, suspicions(1), ONE_WRITE;
///         reached ANOTHER_REPLICA_LEADS;
///         holds ONE_LEADER_PER_EPOCH, LOGS_MATCH;
///         violated LEADERS_ARE_COMPLETE 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;
///     ..
/// };
/// ```
///
/// A row has these parts, in this order:
///
/// 1. The scenario's name. The numbers of known facts that it decides, in brackets, and the word
///    `thorough`, for [`Tier::Thorough`], may follow.
/// 2. Its question.
/// 3. Configuration, environment and clients, as expressions.
/// 4. The claims, as in [`claims!`]. They are judged in the order in which they are written.
///
/// Rows are not formatted by `rustfmt`.
///
/// [`Section`]: crate::Section
/// [`Tier::Thorough`]: crate::Tier::Thorough
/// [`claims!`]: crate::claims
#[macro_export]
macro_rules! scenarios {
    ($title:literal; $(
        $name:literal $([$($row:ident)+])? $($tier:ident)? $question:literal
        $protocol:expr, $environment:expr, $clients:expr;
        $($claim:ident $($($property:ident)::+ $(($($argument:tt)*))? $($steps:literal)?),+;)+
    )+) => {
        $crate::Section {
            title: $title,
            scenarios: &[$($crate::Scenario {
                name: $name,
                rows: &[$($(stringify!($row)),+)?],
                question: $question,
                tier: $crate::scenarios!(@tier $($tier)?),
                protocol: $protocol,
                environment: $environment,
                clients: $clients,
                verdicts: $crate::claims! {
                    $($claim $($($property)::+ $(($($argument)*))? $($steps)?),+;)+
                },
            }),+],
        }
    };
    (@tier) => { $crate::Tier::Quick };
    (@tier thorough) => { $crate::Tier::Thorough };
}

/// Claimed verdicts, in the order of judgement: properties behind the word for their [`Verdict`],
/// and the number of steps behind each that is violated.
///
/// ```text
/// const ELECTIONS_ARE_SAFE: &[(Property<SingleLeader>, Verdict)] = claims! {
///     reached ANOTHER_REPLICA_LEADS;
///     unreachable TWO_REPLICAS_LEAD_AT_ONCE;
///     holds ONE_LEADER_PER_EPOCH, LOGS_MATCH;
///     violated Property::guarantee(Guarantee::Linearizable) 12;
/// };
/// ```
///
/// `claims ELECTIONS_ARE_SAFE;` stands for such a list.
///
/// [`Verdict`]: crate::Verdict
#[macro_export]
macro_rules! claims {
    (claims $($list:ident)::+;) => { $($list)::+ };
    ($($claim:ident $($($property:ident)::+ $(($($argument:tt)*))? $($steps:literal)?),+;)+) => {
        &[$($((
            $($property)::+ $(($($argument)*))?,
            $crate::claimed::$claim($($steps)?),
        )),+),+]
    };
}

/// The words of [`claims!`](crate::claims). As functions, they make the compiler say what is
/// misspelt or missing.
pub mod claimed {
    use crate::Verdict;

    /// The property is true in every state.
    pub const fn holds() -> Verdict {
        Verdict::Holds
    }

    /// The shortest counterexample has so many steps.
    pub const fn violated(steps: u16) -> Verdict {
        Verdict::Violated { steps }
    }

    /// The property is true in some state.
    pub const fn reached() -> Verdict {
        Verdict::Reached
    }

    /// The property is true in no state.
    pub const fn unreachable() -> Verdict {
        Verdict::Unreachable
    }
}
