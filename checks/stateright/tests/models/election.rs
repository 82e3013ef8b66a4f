//! Raft's election, with timers, crashes and a boundary.

use std::borrow::Cow;

use stateright::Expectation;
use stateright::actor::{
    Actor, ActorModel, Id, Network, Out, majority, model_peers, model_timeout,
};

#[derive(Clone)]
pub(crate) struct Voter {
    count: usize,
    /// Whether it saves its vote, which a crash would otherwise lose.
    saves: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Message {
    RequestVote(u8),
    Vote(u8),
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct State {
    /// The last term in which it has voted.
    term: u8,
    /// The votes that it has got in that term.
    votes: usize,
}

impl Actor for Voter {
    type Msg = Message;
    type State = State;
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, term: &Option<u8>, out: &mut Out<Self>) -> State {
        out.set_timer((), model_timeout());
        State { term: term.unwrap_or(0), votes: 0 }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<'_, State>, (): &(), out: &mut Out<Self>) {
        self.enter(State { term: state.term + 1, votes: 1 }, state, out);
        out.broadcast(&model_peers(me.into(), self.count), &Message::RequestVote(state.term));
        out.set_timer((), model_timeout());
    }

    fn on_msg(
        &self,
        _: Id,
        state: &mut Cow<'_, State>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        match message {
            Message::RequestVote(term) if term > state.term => {
                self.enter(State { term, votes: 0 }, state, out);
                out.send(from, Message::Vote(term));
            }
            Message::Vote(term) if term == state.term && state.votes > 0 => {
                state.to_mut().votes += 1
            }
            Message::RequestVote(_) | Message::Vote(_) => {}
        }
    }
}

impl Voter {
    fn enter(&self, next: State, state: &mut Cow<'_, State>, out: &mut Out<Self>) {
        if self.saves {
            out.save(next.term);
        }
        *state.to_mut() = next;
    }
}

pub(crate) const ONE_LEADER: &str = "one leader in each term";

/// `count` voters, of which one may be down at a time. The model's configuration is the last term.
pub(crate) fn election(count: usize, last_term: u8, saves: bool) -> ActorModel<Voter, u8> {
    ActorModel::new(last_term, ())
        .actors(vec![Voter { count, saves }; count])
        .init_network(Network::new_unordered_nonduplicating([]))
        .max_crashes(1)
        .within_boundary(|last, state| state.actor_states.iter().all(|it| it.term <= *last))
        .property(Expectation::Always, ONE_LEADER, |model, state| {
            let leaders =
                || state.actor_states.iter().filter(|it| it.votes >= majority(model.actors.len()));
            leaders().all(|one| leaders().filter(|other| other.term == one.term).count() == 1)
        })
}
