//! Draws the fields of a [`Request`] other than its operation: the session token, the quorums and
//! the causal context.

use holdfast_cluster::script::Amended;
use holdfast_cluster::{Ask, Custom, Session};
use holdfast_contract::vocabulary::{Request, RequestId, RequestOptions, Token};

use crate::explore::Random;

/// Tokens that no replica has issued, up to the greatest that nodes accept.
const FOREIGN_TOKENS: [u64; 3] = [1_000, (1 << 32) + 1_000, (1 << 60) - 1];

/// How the requests of one run differ from those that their sessions would send.
pub(super) struct Amendments<'a> {
    supports: &'a dyn Fn(&Request) -> bool,
    has_foreign_tokens: bool,
    /// The write quorum and the read quorum that clients choose.
    quorums: (Option<u8>, Option<u8>),
    /// Whether a causal context is added to some requests, or else removed from them. `None` leaves
    /// that to the session.
    context: Option<bool>,
}

impl<'a> Amendments<'a> {
    pub(super) fn new(
        random: &mut Random,
        replicas: u8,
        session: Session,
        supports: &'a dyn Fn(&Request) -> bool,
    ) -> Self {
        // A new field does not compile until it is named here. The cluster numbers the requests,
        // and `requests` draws the operation.
        let _ = |Request {
                     id: _,
                     token: Token(_),
                     operation: _,
                     terms:
                         RequestOptions { write_quorum: _, read_quorum: _, context: _, forced: _ },
                 }| ();
        let chooses_quorums = random.one_in(3);
        let mut quorum = || {
            (chooses_quorums && !random.one_in(3)).then(|| 1 + random.below(replicas.into()) as u8)
        };
        Self {
            supports,
            quorums: (quorum(), quorum()),
            has_foreign_tokens: random.one_in(8),
            context: random.one_in(4).then_some(session != Session::WithContext),
        }
    }

    /// `ask` with those amendments that nodes pass on.
    pub(super) fn amend(&self, ask: Ask, random: &mut Random) -> Ask {
        let mut request = Request::new(RequestId(1), ask.operation());
        (request.terms.write_quorum, request.terms.read_quorum) = self.quorums;
        let mut amended = None;
        let mut amend = |change: &dyn Fn(Amended) -> Amended| {
            amended = Some(change(amended.unwrap_or(Amended::new(ask))));
        };
        if self.quorums != (None, None) && (self.supports)(&request) {
            amend(&|it| it.quorums(self.quorums.0, self.quorums.1));
        }
        // Clients that trust a single replica for reads also force their removals.
        if self.quorums == (None, Some(1)) && matches!(ask, Ask::RemoveReplica(_)) {
            amend(&Amended::forced);
        }
        if self.has_foreign_tokens && random.one_in(12) {
            let token = random.pick(&FOREIGN_TOKENS);
            amend(&|it| it.token(token));
        }
        if let Some(has_context) = self.context.filter(|_| random.one_in(2)) {
            amend(&|it| it.context(has_context));
        }
        amended.map_or(ask, |it| Ask::Custom(Custom(Box::leak(Box::new(it)))))
    }
}
