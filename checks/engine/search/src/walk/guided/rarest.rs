//! Takes random episodes from saved states, like a coverage-guided fuzzer.
//!
//! It first draws one of the clients' histories, and then a state with that history. So the few
//! states in which clients have got far are tried as often as the many in which replicas have only
//! timed out.

use rustc_hash::FxHashMap;

use super::super::{By, Choice, Random};
use super::episode::{Cursor, EVERYONE, Group, MOST_ROUNDS, Reach, Saved, UnlessStopped};
use super::focus::Focus;

/// The number of episodes from a saved state.
const EPISODES: usize = 4;

/// The number of random states of which the least tried is taken.
const CANDIDATES: usize = 4;

pub(super) struct Rarest {
    focus: Focus,
    /// For each history its states.
    saved: Vec<Vec<Candidate>>,
    histories: FxHashMap<u32, usize>,
    /// For each cell its place among the states of its history.
    cells: FxHashMap<u64, usize>,
}

struct Candidate {
    state: Saved,
    faults: usize,
    tries: usize,
}

impl Rarest {
    pub(super) fn new(state: Saved, focus: Focus) -> Self {
        let (histories, cells) = Default::default();
        Self {
            focus,
            saved: vec![vec![Candidate { state, faults: 0, tries: 0 }]],
            histories,
            cells,
        }
    }

    /// Takes a few episodes from one state.
    pub(super) fn advance(
        &mut self,
        cursor: &mut Cursor<'_, '_>,
        random: &mut Random,
    ) -> UnlessStopped<()> {
        let drawn = (0..CANDIDATES).map(|_| {
            let history = random.below(self.saved.len());
            let at = random.below(self.saved[history].len());
            let Candidate { faults, tries, .. } = self.saved[history][at];
            ((tries + 1) << faults.min(20), history, at)
        });
        let (_, history, at) = drawn.min().unwrap_or_default();
        let from = &mut self.saved[history][at];
        from.tries += 1;
        cursor.restore(&from.state);
        let (mut faults, mut group) = (from.faults, 0);
        for _ in 0..EPISODES {
            let Some((first, origin)) = self.begin(cursor, random)? else { break };
            faults += usize::from(first.offer.is_fault);
            group = self.group(group, (cursor.nodes().len(), origin), random);
            let reach = Reach { group, is_overheard: random.one_in(4), cut: self.focus.cut };
            let rounds = if random.one_in(2) {
                random.pick(&[0, 0, 1, 1, 2, 2, 2, 3, 3, 4, 5, 6])
            } else {
                MOST_ROUNDS
            };
            if !random.one_in(4) {
                cursor.settle(origin)?;
            }
            for number in 0..rounds + usize::from(matches!(first.by, By::Front)) {
                if cursor.confine(reach, number) {
                    cursor.deliver_round(!random.one_in(4))?;
                }
            }
            cursor.answer()?;
            cursor.judge()?;
            self.note(cursor, faults, random);
        }
        Ok(())
    }

    /// Takes the first step of an episode. Each kind of step is equally likely, and all late
    /// messages count as one kind.
    fn begin(
        &self,
        cursor: &mut Cursor<'_, '_>,
        random: &mut Random,
    ) -> UnlessStopped<Option<(Choice, u8)>> {
        let choices = self.focus.choices(cursor);
        let kind = |it: &Choice| {
            usize::from(if it.offer.takes_message && !it.offer.is_fault {
                u8::MAX
            } else {
                it.offer.kind
            })
        };
        let mut counts = [0_u32; 256];
        choices.iter().for_each(|it| counts[kind(it)] += 1);
        let mut weights: Vec<_> =
            choices.iter().map(|it| (1 << 20) / counts[kind(it)] as usize).collect();
        while let Some(at) = random.weighted(&weights) {
            if let Some(origin) = cursor.begin(choices[at])? {
                return Ok(Some((choices[at], origin)));
            }
            weights[at] = 0;
        }
        Ok(None)
    }

    /// Chooses all replicas, the `last` group again, or a random majority that includes `origin`.
    fn group(&self, last: Group, (replicas, origin): (usize, u8), random: &mut Random) -> Group {
        let mut group: Group = 1 << origin;
        if random.one_in(4) || self.focus.cut != 0 && replicas == 3 {
            return EVERYONE;
        } else if last & group != 0 && random.one_in(2) {
            return last;
        }
        while group.count_ones() as usize <= replicas / 2 {
            group |= 1 << random.below(replicas);
        }
        group
    }

    /// Saves the cursor's state, unless its cell was reached with fewer `faults`.
    fn note(&mut self, cursor: &mut Cursor<'_, '_>, faults: usize, random: &mut Random) {
        let history =
            *self.histories.entry(cursor.walker.front().history).or_insert(self.saved.len());
        if history == self.saved.len() {
            self.saved.push(Vec::new());
        }
        let saved = &mut self.saved[history];
        let at = *self.cells.entry(cursor.cell()).or_insert(saved.len());
        match saved.get_mut(at) {
            None => saved.push(Candidate { state: cursor.save(), faults, tries: 0 }),
            // The new state may have other messages in flight.
            Some(old)
                if faults < old.faults
                    || faults == old.faults
                        && cursor.steps.len() <= old.state.steps.len() + 2
                        && random.one_in(2) =>
            {
                (old.state, old.faults) = (cursor.save(), faults);
            }
            Some(_) => {}
        }
    }
}
