//! Builds the small scenarios (workloads) whose clients run transactions on two registers.

use holdfast_cluster::{Ask, NetworkKind};

use super::{Attempt, Plan, REGISTER};

const OTHER_REGISTER: &str = "y";

impl Plan<'_> {
    /// Workloads with transactions over two registers: two that each read the register that the
    /// other writes; two of which one does, with a reader of both; and two independent writes, with
    /// a reader of both at each of two replicas.
    pub(super) fn transactions(&self) -> Vec<Attempt> {
        const BOTH: &[&str] = &[REGISTER, OTHER_REGISTER];
        const LOOK: Ask = Ask::Transact(BOTH, &[]);
        const WRITE_ONE: Ask = Ask::Transact(BOTH, &[(REGISTER, "1")]);
        const WRITE_OTHER: Ask = Ask::Transact(BOTH, &[(OTHER_REGISTER, "2")]);
        const KEEP_TO_OTHER: Ask = Ask::Transact(&[OTHER_REGISTER], &[(OTHER_REGISTER, "2")]);
        if self.question.about_transactions.is_empty() {
            return Vec::new();
        }
        let away = 1.min(self.last);
        let meeting = [(WRITE_OTHER, 0), (WRITE_ONE, away)];
        let looked_at = [(KEEP_TO_OTHER, 0), (WRITE_ONE, away), (LOOK, 0)];
        let (one, other) = (Ask::Write(REGISTER, "1"), Ask::Write(OTHER_REGISTER, "2"));
        vec![
            self.transacting("transactions-that-meet", &meeting),
            self.transacting("transactions-looked-at", &looked_at),
            self.transacting(
                "transactions-apart",
                &[(one, 0), (other, 0), (LOOK, 0), (LOOK, away)],
            ),
        ]
    }

    /// A workload for transactions, each from its own client.
    fn transacting(&self, name: &'static str, asks: &[(Ask, u8)]) -> Attempt {
        let clients = asks.iter().map(|ask| self.client([*ask])).collect();
        let environment = self.environment_on(NetworkKind::AtMostOnce, self.last_one());
        let guarantees = self.once_acknowledged(&self.question.about_transactions);
        self.workload(name, environment, clients, vec![guarantees])
    }
}
