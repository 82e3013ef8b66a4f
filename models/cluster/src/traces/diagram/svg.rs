//! Draws a narrated trace as a sequence diagram in SVG. Each participant has a lifeline. A message
//! is an arrow with a label above it, and the resulting state changes appear in a note below the
//! arrow.

use crate::{Address, Arrow, Moment, Story};
use holdfast_text::{escaped, wrap_whole};

/// The distance between two lifelines.
const COLUMN: usize = 220;
/// Space for the numbers of steps.
const MARGIN: usize = 36;
const LINE: usize = 16;
const GAP: usize = 14;
/// Letters that fit a note: on average one takes seven units.
const NOTE: usize = (COLUMN - 24) / 7;

const STYLE: &str = "<style>.trace{--paper:#fff;--ink:#1c1e21;--faint:#8a9099;--note:#f1f4f8;\
                     --edge:#c3ccd8;--bad:#b3261e;--alarm:#fdeceb}@media(prefers-color-scheme:dark){\
                     .trace{--paper:#17191c;--ink:#e6e8eb;--faint:#7d848e;--note:#23272d;--edge:#434b56;\
                     --bad:#ff8a80;--alarm:#3b1f1e}}.trace text{fill:var(--ink);font:12px \
                     system-ui,sans-serif}.trace .number{fill:var(--faint)}.trace .arrow{stroke:\
                     var(--ink);fill:none}.trace .life{stroke:var(--edge)}.trace .note{fill:var(--note);\
                     stroke:var(--edge)}.trace .bad .note{fill:var(--alarm);stroke:var(--bad)}.trace .bad \
                     .arrow{stroke:var(--bad)}.trace .title{font-weight:600}.trace .item{fill:var(--note);\
                     stroke:var(--ink)}.trace .tentative{stroke-dasharray:3 2}.trace .changed{fill:#f5c518;\
                     opacity:.3}</style>";

/// Draws `story`, with `finding` at the last step.
pub(super) fn draw(story: &Story, finding: Option<&str>) -> String {
    draw_below(Default::default(), story, finding)
}

/// The same below other elements, which have a width and a height.
pub(super) fn draw_below(
    above: (String, usize, usize),
    story: &Story,
    finding: Option<&str>,
) -> String {
    let columns = story.participants.len().max(1);
    let mut page = Page { width: MARGIN + columns * COLUMN, y: 44, body: String::new() };
    let last = story.moments.len().saturating_sub(1);
    let is_bad = finding.is_some_and(|finding| finding.starts_with('✗'));
    for (step, moment) in story.moments.iter().enumerate() {
        if story.begins_cycle(step) {
            page.rule(super::FOR_EVER);
        }
        if story.fault_free_period() == Some(step) {
            page.rule(&moment.text().replace('\n', ": "));
            continue;
        }
        page.moment(story, step, moment, is_bad && story.cycle == 0 && step == last);
    }
    if let Some(finding) = finding {
        let class = if is_bad { "bad" } else { "good" };
        page.open(class, None);
        let (middle, width) = (page.width / 2, page.width - 2 * GAP);
        page.note(middle, width, &wrap_whole(finding, width / 7));
        page.close();
    }
    page.finish(above, story)
}

struct Page {
    width: usize,
    y: usize,
    body: String,
}

impl Page {
    fn put(&mut self, element: &str) {
        self.body.push_str(element);
        self.body.push('\n');
    }

    fn open(&mut self, class: &str, step: Option<usize>) {
        let number = step.map_or_else(String::new, |step| format!(" data-step=\"{}\"", step + 1));
        self.put(&format!("<g class=\"{class}\"{number}>"));
    }

    fn close(&mut self) {
        self.put("</g>");
        self.y += GAP;
    }

    fn text(&mut self, x: usize, class: &str, anchor: &str, words: &str) {
        let (y, words) = (self.y, escaped(words));
        self.put(&format!(
            "<text class=\"{class}\" x=\"{x}\" y=\"{y}\" text-anchor=\"{anchor}\">{words}</text>"
        ));
    }

    fn moment(&mut self, story: &Story, step: usize, moment: &Moment, is_bad: bool) {
        let drawn_later = moment.arrow.is_none() && story.is_drawn_on_arrival(step);
        if drawn_later && moment.changes.is_empty() {
            return;
        }
        self.open(if is_bad { "step bad" } else { "step" }, Some(step));
        self.put(&format!("<title>{}</title>", escaped(&moment.text())));
        self.y += LINE;
        self.text(MARGIN - 10, "number", "end", &(step + 1).to_string());
        match (&moment.arrow, moment.place) {
            (Some(arrow), _) => {
                self.arrow(story, step, arrow);
                if !moment.changes.is_empty() {
                    self.note(x(story, arrow.to), COLUMN - GAP, &lines(&moment.changes));
                }
            }
            (None, place) => {
                self.y -= LINE;
                let words: Vec<_> =
                    std::iter::once(&moment.headline).chain(&moment.changes).collect();
                match place {
                    Some(place) => self.note(x(story, place), COLUMN - GAP, &lines(&words)),
                    None => self.note(self.width / 2, self.width / 2, &lines(&words)),
                }
            }
        }
        self.close();
    }

    /// The label, and below it the arrow.
    fn arrow(&mut self, story: &Story, step: usize, arrow: &Arrow) {
        let (from, to) = (x(story, arrow.from), x(story, arrow.to));
        let label = match arrow.sent_after {
            before if before == step => arrow.label.clone(),
            0 => format!("{} (sent at the start)", arrow.label),
            before => format!("{} (sent in step {before})", arrow.label),
        };
        for line in wrap_whole(&label, (from.abs_diff(to).max(COLUMN) - GAP) / 7) {
            self.text(from.midpoint(to), "label", "middle", &line);
            self.y += LINE;
        }
        let (y, head) = (self.y - LINE / 2, if to > from { to - 7 } else { to + 7 });
        self.put(&format!(
            "<path class=\"arrow\" d=\"M{from},{y}H{to}M{head},{}L{to},{y}L{head},{}\"/>",
            y - 4,
            y + 4
        ));
    }

    fn note(&mut self, middle: usize, width: usize, lines: &[String]) {
        let (left, height) = (middle.saturating_sub(width / 2), lines.len() * LINE + 8);
        let top = self.y;
        self.put(&format!(
            "<rect class=\"note\" x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{height}\" rx=\"4\"/>"
        ));
        self.y -= 1;
        for line in lines {
            self.y += LINE;
            self.text(middle, "", "middle", line);
        }
        self.y = top + height;
    }

    fn rule(&mut self, words: &str) {
        let (y, width) = (self.y + 4, self.width);
        self.put(&format!("<path class=\"arrow\" stroke-dasharray=\"4\" d=\"M0,{y}H{width}\"/>"));
        self.y += LINE + 4;
        self.text(MARGIN, "title", "start", words);
        self.y += GAP;
    }

    fn finish(self, (above, wide, top): (String, usize, usize), story: &Story) -> String {
        let (width, end) = (self.width.max(wide), self.y + 4);
        let height = top + end;
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"trace\" width=\"{width}\" \
             height=\"{height}\" viewBox=\"0 0 {width} {height}\">\n{STYLE}\n\
             <rect width=\"{width}\" height=\"{height}\" fill=\"var(--paper)\"/>\n{above}\
             <g transform=\"translate(0,{top})\">\n"
        );
        for (address, title) in &story.participants {
            let (x, title) = (x(story, *address), escaped(title));
            out.push_str(&format!(
                "<text class=\"title\" x=\"{x}\" y=\"20\" text-anchor=\"middle\">{title}</text>\n\
                 <path class=\"life\" d=\"M{x},30V{end}\"/>\n"
            ));
        }
        out + &self.body + "</g>\n</svg>\n"
    }
}

fn x(story: &Story, address: Address) -> usize {
    MARGIN + COLUMN / 2 + story.column(address) * COLUMN
}

fn lines(words: &[impl AsRef<str>]) -> Vec<String> {
    words.iter().flat_map(|words| wrap_whole(words.as_ref(), NOTE)).collect()
}

#[cfg(test)]
mod tests {
    use holdfast_contract::vocabulary::{ClientId, ReplicaId};

    use super::*;

    #[test]
    fn the_last_step_is_marked_and_words_stay_words() {
        let (client, replica) = (Address::Client(ClientId(0)), Address::Replica(ReplicaId(0)));
        let label = "write <b> = 1 & more".to_owned();
        let moment = Moment {
            arrow: Some(Arrow { from: client, to: replica, label, sent_after: 0 }),
            place: Some(replica),
            headline: "it arrives".to_owned(),
            changes: vec!["it is kept".to_owned()],
            sends: Vec::new(),
        };
        let participants = vec![(client, "Client 0".to_owned()), (replica, "Replica 0".to_owned())];
        let story = Story { participants, moments: vec![moment.clone(), moment], cycle: 0 };
        let svg = draw(&story, Some("✗ lost"));
        assert_eq!(svg.matches("class=\"step bad\" data-step=\"2\"").count(), 1, "{svg}");
        assert_eq!(svg.matches("class=\"step\"").count(), 1, "{svg}");
        assert!(svg.contains("write &lt;b&gt; = 1 &amp; more") && !svg.contains("<b>"), "{svg}");
        assert!(!draw(&story, None).contains("step bad"));
    }
}
