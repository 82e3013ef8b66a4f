//! A register as a plain Stateright actor. The primary numbers each write, and sends it to the
//! backup until that has stored it. The backup answers all requests.

use std::borrow::Cow;
use std::collections::BTreeMap;

use stateright::actor::register::RegisterMsg::{self, Get, GetOk, Internal, Put, PutOk};
use stateright::actor::{Actor, Id, Out, model_timeout};

pub struct Mirror {
    /// Whether it saves its state, which a crash would otherwise lose.
    pub saves: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Write {
    client: Id,
    request: u64,
    value: char,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Write(Write),
    Read(Id, u64),
    Store(u64, Write),
    Stored(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Resend;

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct State {
    /// The number of the latest write.
    pub latest: u64,
    value: char,
    /// The last write of each client, because a request may arrive twice.
    taken: BTreeMap<Id, u64>,
    unconfirmed: BTreeMap<u64, Write>,
}

impl Actor for Mirror {
    type Msg = RegisterMsg<u64, char, Message>;
    type State = State;
    type Storage = State;
    type Timer = Resend;
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<State>, out: &mut Out<Self>) -> State {
        let state = saved.clone().unwrap_or_default();
        resend(&state, out);
        state
    }

    fn on_msg(
        &self,
        me: Id,
        state: &mut Cow<'_, State>,
        from: Id,
        message: Self::Msg,
        out: &mut Out<Self>,
    ) {
        let message = match message {
            Put(request, value) => Message::Write(Write { client: from, request, value }),
            Get(request) => Message::Read(from, request),
            Internal(message) => message,
            PutOk(_) | GetOk(..) => return,
        };
        let [primary, backup] = [0, 1].map(Id::from);
        match message {
            Message::Write(_) if me != primary => out.send(primary, Internal(message)),
            Message::Read(..) if me != backup => out.send(backup, Internal(message)),
            Message::Read(client, request) => out.send(client, GetOk(request, state.value)),
            Message::Write(write) if state.taken.get(&write.client) >= Some(&write.request) => {}
            Message::Write(write) => {
                let state = state.to_mut();
                state.latest += 1;
                state.taken.insert(write.client, write.request);
                state.unconfirmed.insert(state.latest, write);
                out.send(backup, Internal(Message::Store(state.latest, write)));
                out.set_timer(Resend, model_timeout());
            }
            Message::Store(number, write) => {
                if number > state.latest {
                    let state = state.to_mut();
                    (state.latest, state.value) = (number, write.value);
                }
                out.send(primary, Internal(Message::Stored(number)));
                out.send(write.client, PutOk(write.request));
            }
            Message::Stored(number) => {
                state.to_mut().unconfirmed.remove(&number);
                if state.unconfirmed.is_empty() {
                    out.cancel_timer(Resend);
                }
            }
        }
        if self.saves
            && let Cow::Owned(changed) = state
        {
            out.save(changed.clone());
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<'_, State>, Resend: &Resend, out: &mut Out<Self>) {
        resend(state, out);
    }
}

fn resend(state: &State, out: &mut Out<Mirror>) {
    for (number, write) in &state.unconfirmed {
        out.send(Id::from(1), Internal(Message::Store(*number, *write)));
        out.set_timer(Resend, model_timeout());
    }
}
