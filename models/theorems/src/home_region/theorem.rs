//! States the theorem that only one region at a time executes a key's updates. This module defines
//! the theorem's abstract actions, and the invariants that they preserve.

use holdfast_prove::prelude::*;

sorts! {
    /// A region.
    Region,
    /// An epoch of the key: each move begins one.
    Epoch,
    /// A version of the key.
    Version,
}

fixed! {
    /// The first epoch is at most as late as the second.
    until(one: Epoch, other: Epoch),
    /// The first version is at most as new as the second.
    no_newer(one: Version, other: Version),
}

/// The relations that belong to their first argument.
pub const OWN: &[&str] = &["knows", "is_home", "holds"];

state! {
    /// One key. A region's own relations come first; the facts after them stay true.
    pub struct Homes {
        /// {region} knows of {epoch}, or of a later one
        knows(region: Region, epoch: Epoch),
        /// {region} accepts updates in {epoch}
        is_home(region: Region, epoch: Epoch),
        /// {region} holds {version} or a newer one
        holds(region: Region, version: Version),
        /// {home} is the home of {epoch}, and may begin with {version}
        moved(epoch: Epoch, home: Region, version: Version),
        /// {version} was written
        written(version: Version),
    }
}

/// The theorem.
pub const ONE_HOME: Theorem = Theorem {
    name: "one-home",
    sentence: "However often its home moves, a key has at most one home, and that home has every acknowledged write.",
    system: |safeguards| {
        let s = &Homes::before();
        let axioms = vec![
            total_order(until),
            total_order(no_newer),
            forall(|t| until(first_epoch(), t)),
            forall(|v| no_newer(nothing(), v)),
        ];
        System::from(Protocol { axioms, actions: actions(s, safeguards), statements }).leaving_out(
            &[
                "taking over from a silent home",
                "reads",
                "repeated requests",
                "recovery, except as far as the theorem merging-recovery covers it",
            ],
        )
    },
};

type Action = holdfast_prove::protocol::Action<Homes>;

fn first_epoch() -> Epoch {
    Epoch::constant("first epoch")
}

/// The version of a key that was never written.
fn nothing() -> Version {
    Version::constant("nothing")
}

fn actions(s: &Homes, safeguards: &Safeguards) -> Vec<Action> {
    let (none, first) = (Homes::empty(), Region::constant("first home"));
    let is_latest = |n, v| s.holds(n, v) & forall(|w| implies(s.holds(n, w), no_newer(w, v)));
    vec![
        action("start: the key has its first home", |()| Step {
            when: TRUE,
            then: Homes {
                knows: none.knows.or(|(_, t)| t.is(first_epoch())),
                is_home: none.is_home.with((first, first_epoch())),
                holds: none.holds.or(|(_, v)| v.is(nothing())),
                moved: none.moved.or(|(t, n, _)| t.is(first_epoch()) & n.is(first)),
                written: none.written.with(nothing()),
            },
        }),
        action("write: {0} writes version {2} in epoch {1}, and acknowledges it", |(n, t, v)| {
            Step {
                when: s.is_home(n, t) & !s.holds(n, v),
                then: Homes { written: s.written.with(v), ..s.holding(n, v) },
            }
        })
        .obliged(),
        action(
            "hand over: {0} makes {3} the home for epoch {2}, and sends version {4} along",
            |(n, t, u, m, v)| {
                let is_fenced = safeguards.has("old-home-fenced");
                let stepped_down = s.is_home.and(|(other, _)| !other.is(n));
                Step {
                    when: s.is_home(n, t)
                        & !until(u, t)
                        & !n.is(m)
                        & safeguards.demand("value-moves-along", is_latest(n, v)),
                    then: Homes {
                        is_home: if is_fenced { stepped_down } else { s.is_home.clone() },
                        moved: s.moved.or(|(x, to, w)| x.is(u) & to.is(m) & no_newer(v, w)),
                        ..s.knowing(n, u)
                    },
                }
            },
        ),
        // An entry of another region, or its state.
        action(
            "learn: {0} learns that {2} is the home for epoch {1}, and receives version {3}",
            |(n, t, m, v)| Step {
                when: s.moved(t, m, v) & s.written(v),
                then: Homes {
                    is_home: s
                        .is_home
                        .and(|(other, _)| !other.is(n) | s.knows(n, t))
                        .or(|(other, u)| other.is(n) & u.is(t) & m.is(n) & !s.knows(n, t)),
                    ..s.holding(n, v).knowing(n, t)
                },
            },
        )
        .obliged(),
    ]
}

impl Homes {
    fn holding(&self, region: Region, version: Version) -> Self {
        Self { holds: self.holds.or(|(n, v)| n.is(region) & no_newer(v, version)), ..self.clone() }
    }

    fn knowing(&self, region: Region, epoch: Epoch) -> Self {
        Self { knows: self.knows.or(|(n, t)| n.is(region) & until(t, epoch)), ..self.clone() }
    }
}

fn statements(s: &Homes) -> Statements {
    vec![
        (
            "a key has at most one home",
            forall(|(n, m, t, u)| implies(s.is_home(n, t) & s.is_home(m, u), n.is(m) & t.is(u))),
        ),
        (
            "the home has every acknowledged write",
            forall(|(n, t, v)| implies(s.is_home(n, t) & s.written(v), s.holds(n, v))),
        ),
        (
            "an epoch has one home",
            forall(|(t, n, m, v, w)| implies(s.moved(t, n, v) & s.moved(t, m, w), n.is(m))),
        ),
        (
            "while a key has a home, that home is in the latest epoch, and every move has reached its new home",
            forall(|(n, t, u, m, v)| {
                let is_past = until(u, t) & s.knows(m, u);
                implies(s.is_home(n, t), s.knows(n, t) & implies(s.moved(u, m, v), is_past))
            }),
        ),
        (
            "a move that has not reached its new home is the latest move, and carries every write",
            forall(|(t, n, v, u, m, w)| {
                let is_past = until(u, t) & (u.is(t) | s.knows(m, u));
                let is_last = implies(s.moved(u, m, w), is_past);
                let carries = implies(s.written(w), no_newer(w, v));
                implies(s.moved(t, n, v) & !s.knows(n, t), is_last & carries)
            }),
        ),
        (
            "a region that knows an epoch or holds a version also has all earlier ones",
            forall(|(n, t, u, v, w)| {
                implies(s.knows(n, t) & until(u, t), s.knows(n, u))
                    & implies(s.holds(n, v) & no_newer(w, v), s.holds(n, w))
            }),
        ),
    ]
}
