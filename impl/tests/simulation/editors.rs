//! Authors who edit one text at convergent nodes, as `kv edit` does, while nodes crash and links
//! fail. Each character is typed once, so the final text shows what every edit has done.

use std::collections::BTreeSet;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::vocabulary::{ClientId, Operation, Outcome, Reply, Request, RequestId};
use holdfast_node::disk::Injected;
use holdfast_node::moment::Moment;
use holdfast_node::native::{Document, Typed};
use holdfast_node::random::Random;
use holdfast_node::submission::Submission;

use super::cluster::Simulation;
use super::fault::Fault;
use super::plan::{Plan, TROUBLE};
use super::subject::deployed;
use super::{assert_each, number};

const STEP: Duration = Duration::from_millis(20);
const ASKED_AGAIN_AFTER: Duration = Duration::from_millis(400);

struct Author {
    id: ClientId,
    document: Document,
    /// The node that answered last. Edits go there, and are repeated only there.
    site: usize,
    requests: u64,
    asking: Option<Asking>,
}

struct Asking {
    request: Request,
    at: Typed,
    site: usize,
    since: Moment,
    replies: Receiver<Reply>,
}

/// What the authors have meant.
#[derive(Default)]
struct Intentions {
    typed: BTreeSet<char>,
    erased: BTreeSet<char>,
    /// The screen after each insertion.
    screens: Vec<String>,
}

impl Author {
    fn edit(&mut self, meant: &mut Intentions, random: &mut Random) {
        let screen = Vec::from_iter(self.document.text().chars());
        let (place, count) = (random.below(screen.len() as u64 + 1) as usize, 1 + random.below(4));
        if random.per_mille(300) {
            meant.erased.extend(screen.iter().skip(place).take(count as usize));
            return self.document.erase(place, count as usize);
        }
        let new = String::from_iter(('一'..).skip(meant.typed.len()).take(count as usize));
        meant.typed.extend(new.chars());
        self.document.insert(place, &new);
        meant.screens.push(self.document.text());
    }

    /// Takes in the answer to the open request, and sends the next one.
    fn go_on(
        &mut self,
        simulation: &Simulation<Convergent>,
        random: &mut Random,
    ) -> Result<(), String> {
        let mut repeated = None;
        if let Some(Asking { request, at, site, since, replies }) = &self.asking {
            if let Ok(Reply { outcome, context, .. }) = replies.try_recv() {
                let failed = |it| format!("failed edit: {} gets {it}", request.operation);
                if let Outcome::Refused(_) | Outcome::Indeterminate = outcome {
                    return Err(failed(outcome));
                }
                let context = context.unwrap_or_default();
                self.document
                    .answered(&request.operation, *at, outcome, &context)
                    .map_err(failed)?;
                self.site = *site;
            } else if simulation.now < *since + ASKED_AGAIN_AFTER {
                return Ok(());
            } else if request.operation.is_update() {
                repeated = Some((request.clone(), *at));
            }
        }
        let (request, at) = repeated.unwrap_or_else(|| {
            let (terms, operation, at) = self.document.next();
            self.requests += 1;
            (Request { terms, ..Request::new(RequestId(self.requests), operation) }, at)
        });
        let moves = matches!(request.operation, Operation::Read { .. }) && random.per_mille(200);
        let site =
            if moves { random.below(simulation.sites.len() as u64) as usize } else { self.site };
        let (reply, replies) = channel();
        let answer = Box::new(move |it, _| _ = reply.send(it));
        simulation.sites[site].submit(Submission {
            client: self.id,
            request: request.clone(),
            answer,
            after: None,
        });
        self.asking = Some(Asking { request, at, site, since: simulation.now, replies });
        Ok(())
    }
}

impl Intentions {
    fn are_kept_by(&self, text: &str) -> Result<(), String> {
        let meant = Vec::from_iter(self.typed.difference(&self.erased).copied());
        let mut found = Vec::from_iter(text.chars());
        found.sort_unstable();
        if found != meant {
            return Err(format!("wrong text: {text}, instead of the characters {meant:?}"));
        }
        let is_reordered = |screen: &&String| {
            let left = screen.chars().filter(|it| !self.erased.contains(it));
            !left.map(|it| text.find(it)).is_sorted()
        };
        let reordered = self.screens.iter().find(is_reordered);
        reordered.map_or(Ok(()), |it| Err(format!("wrong order: {text}, after the screen {it}")))
    }
}

fn run(plan: &Plan<Convergent>) -> Result<(), String> {
    let (mut simulation, random) = (Simulation::new(plan), &mut Random::new(!plan.seed));
    let mut authors = [0, 1, 2].map(|site| {
        let (id, document) = (ClientId(site as u64), Document::new("story".into()));
        Author { id, document, site, requests: 0, asking: None }
    });
    let mut meant = Intentions::default();
    while simulation.now < simulation.began + TROUBLE * 8 {
        simulation.is_fault_free = simulation.now > simulation.began + TROUBLE;
        for author in &mut authors {
            if !simulation.is_fault_free && random.per_mille(60) {
                author.edit(&mut meant, random);
            }
            author.go_on(&simulation, random)?;
        }
        simulation.settle(STEP);
        simulation.violation.take().map_or(Ok(()), Err)?;
        let text = authors[0].document.text();
        let is_done = |it: &Author| it.document.pending().len() == 0 && it.document.text() == text;
        if simulation.is_fault_free
            && authors.iter().all(is_done)
            && meant.are_kept_by(&text).is_ok()
        {
            return Ok(());
        }
    }
    meant.are_kept_by(&authors[0].document.text())?;
    Err("no convergence: the screens differ, or an edit is never acknowledged".to_owned())
}

#[test]
fn every_edit_does_what_its_author_saw_on_the_screen() {
    let (first, usual) = (number("SEED"), if cfg!(feature = "long-tests") { 12 } else { 3 });
    let count = number("SEEDS").unwrap_or(first.map_or(usual, |_| 1));
    assert_each((first.unwrap_or_default()..).take(count as usize), |seed| {
        let mut plan = Plan::random(seed, deployed::<Convergent>(3, &[]));
        (plan.clients, plan.limits) = Default::default();
        // A device that fails is a lost disk, with the edits that only it had.
        plan.faults.retain(|(_, it)| !matches!(it, Fault::Disk { fault: Injected::Failed, .. }));
        Some(format!("{}\n{}\nSEED={seed}", run(&plan).err()?, plan.told()))
    });
}
