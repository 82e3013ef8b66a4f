//! The properties that compare the clients' answers with [the reference](holdfast_reference).

pub use holdfast_reference::{Consistency, Freshness, Overwrites, Reference, is_special};

pub use crate::properties::wrong_answer::noting_undecided;

use crate::inspection::notes;
use crate::model::clocks::wall_clock_range;
use crate::properties;
use crate::properties::fault_free::{Recovering, reach};
use crate::properties::view::Goal;
use crate::properties::wrong_answer;
use crate::{Conditions, Property, ProtocolGuarantee, Role, Stage, View, preparation};

/// The name of [`Property::ANSWERS_ARE_ALLOWED`].
pub const ANSWERS_ARE_ALLOWED: &str = "answers-are-allowed";

/// A protocol that states its guarantees and its consistency model.
pub trait Specified: Recovering {
    /// Each guarantee, with the settings and faults under which it holds.
    const GUARANTEES: &'static [ProtocolGuarantee<Self>];

    /// Whether no limit withholds `guarantee`, and the model does nothing that nodes prevent.
    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool;

    /// The reference that these settings follow under these faults and requests. `None` if they
    /// guarantee no consistency model.
    fn reference(&self, under: &Conditions) -> Option<Reference>;
}

impl<P: Specified> Property<P> {
    properties! { for P;
        /// The consistency model of these settings allows every answer, and keys last as long as
        /// their TTLs say.
        pub const ANSWERS_ARE_ALLOWED = invariant("answers-are-allowed", |view| {
            passes(wrong_answer::check_scripted(reference(view), view.history(), view.clients()))
        });

        /// Once faults end, reads find the result of all acknowledged updates, and every TTL ends
        /// in time.
        pub const FINAL_READS_ARE_ALLOWED = invariant("final-reads-are-allowed", |view| {
            !view.is_quiescent() || passes(reach(view, Goal::FinalReads(reference(view))))
        }).with_role(Role::FaultFreePeriod);
    }
}

impl Conditions {
    /// The reference for a protocol that may lose or undo updates: no value is invented.
    #[must_use]
    pub fn lossy(&self) -> Reference {
        Reference::new(if self.repeats_requests() {
            Consistency::LossyWithRetries
        } else {
            Consistency::Lossy
        })
    }
}

/// A scenario may check these properties where no model is guaranteed. It then gets the strictest
/// one, instead of passing unchecked.
fn reference<P: Specified>(view: &View<'_, P>) -> Reference {
    let conditions = Conditions::of(view.environment(), view.clients());
    let guaranteed = view.protocol().reference(&conditions);
    with_wall_clocks(guaranteed.unwrap_or(Reference::new(Consistency::LINEARIZABLE)), &conditions)
}

/// The history's time counts the ticks of all clocks since the preparation. So it says little about
/// any one clock if clocks tick separately, or if the preparation may have taken time.
fn with_wall_clocks(reference: Reference, under: &Conditions) -> Reference {
    let takes_no_time = |it: &Stage| {
        matches!(it, Stage::RepeatUpdates | Stage::StartClocks(_) | Stage::StepWallClock { .. })
    };
    let is_exact =
        under.environment.clock_skew == 0 && preparation(under.clients).iter().all(takes_no_time);
    let range = wall_clock_range(under.clients).filter(|_| is_exact);
    let (slowest, fastest) = range.unwrap_or((i64::MIN / 2, i64::MAX));
    reference.with_wall_clocks(slowest, fastest)
}

fn passes(result: Result<(), String>) -> bool {
    let Err(why) = result else { return true };
    // An objection would be from a round in which the cluster had not yet recovered.
    notes::note(|notes| {
        (notes.violation, notes.objection) = (Some(format!("Wrong answer: {why}")), None)
    });
    false
}
