//! Tests a declared symmetry on each memoised step of a replica: the renamed replica has to react
//! to the renamed input with the renamed result.

use holdfast_cluster::{Shared, Stimulus};
use holdfast_contract::renaming::Rename;
use holdfast_search::tables::{Node, Reaction};

use crate::model::{Action, Envelope, Network};
use crate::parts::Parts;

impl Parts {
    /// Marks `node` of replica `me` as asymmetric if a renaming changes its reaction to the action
    /// with number `action`.
    pub(crate) fn test_symmetry(&self, me: usize, node: &Node, action: u32) {
        if self.renamed.others().is_empty() {
            return;
        }
        let known = &self.renamed.symmetric_steps;
        let [is_symmetric, _] = known.get_or([node.place, action, 0], || {
            let (own, mut images) = (self.reaction(me, node, action), Vec::new());
            let is_symmetric = self.renamed.others().all(|by| {
                // A reaction does not depend on the inbox.
                let image = Node::new(self.renamed_place(node.place, by), node.inbox);
                let action = self.actions.intern(self.renamed_action(self.actions.get(action), by));
                images.push([image.place, action, 0]);
                match (own, self.reaction(self.renamed.replica(me, by), &image, action)) {
                    (Some(own), Some(other)) => self.correspond(own, other, by),
                    (own, other) => own.is_none() && other.is_none(),
                }
            });
            // The renamings are a group, so the test of a renamed step would compare the same
            // reactions.
            images.into_iter().for_each(|image| known.put(image, [is_symmetric.into(), 0]));
            [is_symmetric.into(), 0]
        });
        if is_symmetric == 0 {
            self.renamed
                .asymmetric_nodes
                .put([me as u32, self.node(me, node.place, node.inbox), 0], [0; 2]);
        }
    }

    /// Whether renaming `by` turns the reaction `own` into `other`.
    fn correspond(&self, own: &Reaction, other: &Reaction, by: usize) -> bool {
        // The message of a panic contains names, which are not renamed.
        let [charge, other_charge] = [own, other].map(|reaction| {
            let charge = self.charges.get(reaction.charge);
            (charge.price, charge.broken, charge.panicked.is_some())
        });
        charge == other_charge
            && self.renamed_place(own.place, by) == other.place
            && self.cluster.renamed_network(&self.sent_in(own), |it| self.renamed_message(it, by))
                == self.sent_in(other)
    }

    /// The messages and replies of a reaction.
    fn sent_in(&self, reaction: &Reaction) -> Network {
        let mail = reaction.mail.iter().flat_map(|(_, parcel)| self.parcels.get(*parcel));
        let all = mail.chain(&self.charges.get(reaction.charge).replies);
        let mut sent = Network::empty();
        sent.send(self.cluster.environment.network, all.cloned().collect());
        sent
    }

    fn renamed_action(&self, action: &Action, by: usize) -> Action {
        let (renamer, renamings) = self.renamed.renamer();
        let rename = |sent: &mut Shared<Envelope>| *sent = self.renamed_message(sent, by);
        let (mut action, by) = (action.clone(), &renamings[by]);
        match &mut action {
            Action::Deliver(sent)
            | Action::Lose(sent)
            | Action::CrashDuring { stimulus: Stimulus::Deliver(sent), .. } => rename(sent),
            Action::Fire { replica, timer }
            | Action::CrashDuring { stimulus: Stimulus::Fire { replica, timer }, .. } => {
                (*replica, *timer) = (replica.renamed(by), (renamer.timer)(timer, by));
            }
            Action::Crash { replica, .. }
            | Action::Restart { replica }
            | Action::Flush { replica }
            | Action::Copy { replica }
            | Action::SetClock { replica } => *replica = replica.renamed(by),
            Action::Ask { .. }
            | Action::Tell { .. }
            | Action::Retry { .. }
            | Action::GiveUp { .. }
            | Action::Tick { .. }
            | Action::Cut
            | Action::Heal
            | Action::Stabilize => unreachable!("{action:?} is no step of one replica"),
        }
        action
    }
}
