//! The configuration of nodes that run the locking protocol: their defaults, and the settings that
//! they reject.

use super::{checked, designs, limits};
use crate::{Conflict, LockLife, Locking};
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{Faults, Limit, newly_given_up};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};

impl Deployed for Locking {
    const PROTOCOL: &'static str = "multi-leader/locking";
    const ABSENT: &'static [&'static str] = &["replicas"];
    const DESIGNS: &'static [Design<Self>] = &[designs::LOCKING];
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = limits::LIMITS;

    fn of_nodes(nodes: u8) -> Self {
        Self::wait_die(nodes)
    }

    fn completed(self, _: u8, _: &[&str]) -> Result<Self, Unfit> {
        match (self.conflict, self.life) {
            (_, LockLife::Ticks(0)) => Err(("lock-life", "1 at least".to_owned())),
            (Conflict::Wait, LockLife::UntilReleased) => {
                let problem = "deadlocks would last for ever, unless lock-life sets the number of ticks after which a \
                               lock expires";
                Err(("conflict", problem.to_owned()))
            }
            (Conflict::Wait, LockLife::Ticks(_)) | (Conflict::WaitDie | Conflict::Die, _) => {
                Ok(self)
            }
        }
    }

    fn scaled_down(self) -> Self {
        match self.life {
            LockLife::UntilReleased => self,
            LockLife::Ticks(_) => Self { life: LockLife::Ticks(1), ..self },
        }
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let usual = Self::of_nodes(self.replicas);
        newly_given_up(self, &usual, &Faults::usual())
    }
}
