//! Draws a narrated trace (a `Story`) as a sequence diagram.

use crate::{Address, Arrow, Film, Story};

mod replicas;
mod svg;

/// The colour of the moment at which a property is violated.
const ALARM: &str = "rgba(255, 0, 0, 0.12)";

/// The label of steps that repeat for ever.
const FOR_EVER: &str = "for ever";

impl Film {
    /// The replicas in its last state as SVG, and below them the steps, as [`Story::svg`] draws
    /// them.
    #[must_use]
    pub fn svg(&self, finding: Option<&str>) -> String {
        let mut frames = self.frames.iter().rev();
        let table = frames.next().map(|last| replicas::draw(last, frames.next()));
        svg::draw_below(table.unwrap_or_default(), &self.story, finding)
    }
}

impl Story {
    /// The story as SVG, with `finding` under the last step, which is marked if `finding` begins
    /// with ✗. Colours follow the reader's choice of light or dark.
    #[must_use]
    pub fn svg(&self, finding: Option<&str>) -> String {
        svg::draw(self, finding)
    }

    /// The story as a Mermaid sequence diagram, with `finding` as its last note. One that begins
    /// with ✗ marks the last step.
    #[must_use]
    pub fn mermaid(&self, finding: Option<&str>) -> String {
        let mut lines = vec!["sequenceDiagram".to_owned()];
        for (address, title) in &self.participants {
            lines.push(format!("participant {} as {title}", short(*address)));
        }
        let is_marked = self.cycle == 0 && finding.is_some_and(|finding| finding.starts_with('✗'));
        for (step, moment) in self.moments.iter().enumerate() {
            if self.begins_cycle(step) {
                lines.push(format!("loop {FOR_EVER}"));
            }
            if is_marked && step + 1 == self.moments.len() {
                lines.push(format!("rect {ALARM}"));
            }
            let changes: Vec<_> = moment.changes.iter().map(String::as_str).collect();
            match (&moment.arrow, moment.place) {
                (Some(arrow), _) => {
                    lines.push(format!("{}: {}", line(arrow), plain(&arrow.label)));
                    if !changes.is_empty() {
                        lines.push(note(&short(arrow.to), &changes));
                    }
                }
                (None, Some(Address::Client(_))) if self.is_drawn_on_arrival(step) => {}
                (None, Some(place)) => {
                    lines.push(note(&short(place), &[vec![&*moment.headline], changes].concat()));
                }
                (None, None) if self.fault_free_period() == Some(step) => {
                    let divider = format!("── {} ──", moment.headline);
                    lines
                        .push(note(&self.all_participants(), &[vec![&*divider], changes].concat()));
                }
                (None, None) => lines.push(note(&self.all_participants(), &[&moment.headline])),
            }
        }
        if self.cycle > 0 {
            lines.push("end".to_owned());
        }
        lines.extend(finding.map(|finding| note(&self.all_participants(), &[finding])));
        if is_marked && !self.moments.is_empty() {
            lines.push("end".to_owned());
        }
        lines.join("\n    ") + "\n"
    }

    /// Whether a message that is sent in `step` arrives in a later one, so that an arrow shows it.
    #[must_use]
    pub fn is_drawn_on_arrival(&self, step: usize) -> bool {
        let sender = self.moments.get(step).and_then(|moment| moment.place);
        self.moments
            .iter()
            .filter_map(|moment| moment.arrow.as_ref())
            .any(|arrow| Some(arrow.from) == sender && arrow.sent_after == step + 1)
    }

    /// Whether `step` is the first of those that repeat for ever.
    #[must_use]
    pub const fn begins_cycle(&self, step: usize) -> bool {
        self.cycle > 0 && step + self.cycle == self.moments.len()
    }

    /// The column of a participant, from the left.
    #[must_use]
    pub fn column(&self, address: Address) -> usize {
        self.participants.iter().position(|(other, _)| *other == address).unwrap_or_default()
    }

    /// From the first participant to the last, as Mermaid writes it.
    fn all_participants(&self) -> String {
        let short = |participant: Option<&(Address, String)>| {
            participant.map_or_else(String::new, |(address, _)| short(*address))
        };
        format!("{},{}", short(self.participants.first()), short(self.participants.last()))
    }
}

fn note(over: &str, words: &[&str]) -> String {
    let words: Vec<_> = words.iter().map(|text| plain(text)).collect();
    format!("Note over {over}: {}", words.join("<br/>"))
}

fn line(arrow: &Arrow) -> String {
    let shape = match (arrow.from, arrow.to) {
        (Address::Replica(_), Address::Client(_)) => "-->>",
        (Address::Client(_), _) | (Address::Replica(_), Address::Replica(_)) => "->>",
    };
    format!("{}{shape}{}", short(arrow.from), short(arrow.to))
}

fn short(address: Address) -> String {
    match address {
        Address::Client(client) => format!("C{}", client.0),
        Address::Replica(replica) => format!("R{}", replica.0),
    }
}

/// Text without the characters that end a Mermaid statement.
fn plain(text: &str) -> String {
    text.replace([';', '#', '\n'], ",")
}
