//! Spills states to disk and writes checkpoints while a search is running.

use super::checkpoint::{Checkpoints, Progress, lock};
use super::resume::replay;
use crate::search::Search;
use crate::step::dictionary::Successors;
use crate::step::expand::KINDS;
use crate::store::spill::Room;
use crate::supervisor::{Cause, SearchHandle};
use crate::threads::Threads;

impl Search<'_> {
    /// Moves states to disk if memory is short. Then finds the new states when a level
    /// `is_through`, or when there is no room for more.
    pub(crate) fn keep_within_memory(
        &mut self,
        is_through: bool,
        handle: &SearchHandle,
    ) -> Result<(), Cause> {
        if !self.visited.is_on_disk() {
            if !handle.has_to_spill() {
                return Ok(());
            }
            let held = self.visited.bytes();
            self.visited.spill(&handle.storage().folder())?;
            self.room = Some(Room::new(handle.has_spilled(held)));
        }
        let bytes = self.visited.bytes_to_settle();
        let (resident, is_short) = handle.resident();
        let is_full = |room: &mut Room| room.is_full(bytes, resident, is_short);
        if self.room.as_mut().is_some_and(is_full) || is_through {
            self.visited.settle()?;
        }
        Ok(())
    }

    /// Resumes from a checkpoint if requested, and prepares the writing of new ones. `initial` is
    /// the first state.
    pub(crate) fn begin(&mut self, initial: &[u32], handle: &SearchHandle) -> Result<(), Cause> {
        let Some(plan) = handle.checkpointing() else { return Ok(()) };
        let lock = lock(plan)?;
        let mut successors = Successors::new(self.parts, self.judges);
        let mut generation = 0;
        if plan.resume {
            let head = replay(plan, initial, &mut successors, |batch| {
                handle.cause().map_or(Ok(()), Err)?;
                handle.visit(batch.ends().len());
                self.visited.add(batch, &Threads::new(1))?;
                self.keep_within_memory(false, handle)
            })?;
            self.visited.settle()?;
            generation = head.generation + 1;
            self.take_up(head.progress, handle)?;
        }
        self.checkpoints = Some(Checkpoints::new(plan, lock, generation, initial, successors)?);
        Ok(())
    }

    fn take_up(&mut self, progress: Progress, handle: &SearchHandle) -> Result<(), Cause> {
        let Progress { states, ref shown, ref counts, .. } = progress;
        let fits = shown.len() == self.properties.len() && counts.len() == KINDS;
        if self.visited.len() != states || !fits {
            let said = format!(
                "the checkpoint has {states} states, and {} are different",
                self.visited.len()
            );
            return Err(Cause::Disk(said));
        }
        for (property, state) in self.properties.iter().zip(shown) {
            if state.is_some() && !property.is_witness() {
                handle.found_violation();
            }
        }
        self.progress = progress;
        Ok(())
    }

    /// Writes a checkpoint of the last complete round.
    pub(crate) fn write_checkpoint(&mut self) -> Result<(), Cause> {
        let Some(checkpoints) = &mut self.checkpoints else { return Ok(()) };
        self.visited.settle()?;
        self.progress.states = self.visited.len();
        checkpoints.write(&mut self.visited, self.progress.clone())
    }
}
