//! Draws a history as a timeline in SVG. Each client has a row, and each operation has a bar. A
//! line connects the operations in the order that the search found.

use std::cmp::Ordering;
use std::fmt::Write;

use super::evidence;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Judgement};
use crate::order::by_key;
use holdfast_text::escaped;

/// The least and greatest width of a column.
const STEP: (usize, usize) = (96, 420);
/// The approximate width of a letter.
const LETTER: usize = 7;
const ROW: usize = 44;
const BAR: usize = 26;
const LEFT: usize = 96;
const TOP: usize = 34;
/// The greatest number of operations in a timeline.
const MOST: usize = 300;

pub(super) const STYLE: &str = "\
:root{color-scheme:light dark;--back:#fff;--text:#1b1f24;--soft:#67707b;--line:#d5dae0;\
--bar:#dbe7f5;--edge:#5a86b8;--bad:#fbdcd9;--badedge:#c0392b;--order:#2f7d4f;--fault:#f3ead0}\
@media(prefers-color-scheme:dark){:root{--back:#14171a;--text:#e6e9ec;--soft:#98a2ad;--line:#30363d;\
--bar:#22364c;--edge:#6fa1d6;--bad:#54231f;--badedge:#f08a7e;--order:#6fcf97;--fault:#3a3320}}\
svg{background:var(--back);font:13px system-ui,sans-serif}svg text{fill:var(--text)}\
.soft{fill:var(--soft)!important}.row{stroke:var(--line)}.bar rect{fill:var(--bar);stroke:var(--edge)}\
.stuck rect{fill:var(--bad);stroke:var(--badedge);stroke-width:2}.open rect{stroke-dasharray:5 3}\
.order{fill:none;stroke:var(--order);stroke-width:2}.point{fill:var(--order)}\
.fault{stroke:var(--fault);stroke-width:14}.bar:hover rect,.bar:focus rect{stroke-width:3}\
.bar:focus{outline:none}";

/// The content of a timeline.
struct Picture<'a> {
    history: &'a History,
    operations: Vec<usize>,
    /// The found order of the drawn operations.
    order: Vec<usize>,
    stuck: Option<usize>,
    /// Each time of a call or return has a column.
    columns: Vec<u64>,
    rows: Vec<&'a str>,
    step: usize,
    left_out: usize,
    /// The evidence of a violation, with its keys and dependencies.
    found: Option<&'a Evidence>,
}

/// The timeline of the evidence, or of the found order.
#[must_use]
pub fn svg(history: &History, judgement: &Judgement) -> String {
    Picture::new(history, judgement).draw()
}

impl<'a> Picture<'a> {
    fn new(history: &'a History, judgement: &'a Judgement) -> Self {
        let found = evidence(judgement).map(|(_, evidence)| evidence);
        let longest = judgement.orders.iter().max_by_key(|order| order.len());
        let (mut operations, order, stuck) = match (found, longest) {
            (Some(found), _) => (found.operations.clone(), &found.order[..], found.stuck),
            (None, Some(order)) => (order.clone(), &order[..], None),
            (None, None) => ((0..history.operations.len()).collect(), &[][..], None),
        };
        let left_out = operations.len().saturating_sub(MOST);
        if found.is_some() {
            // The last ones show what is wrong.
            by_key(&mut operations, &|one| (history.operations[one].call, 0));
            operations.drain(..left_out);
        }
        operations.truncate(MOST);
        // The last operation does not fit, even if the search was placing another one when it found
        // that.
        let last = operations.iter().copied().max_by_key(|one| history.operations[*one].call);
        let stuck = stuck.and(last);
        let order = order.iter().filter(|one| operations.contains(one) && Some(**one) != stuck);
        let order = order.copied().collect();
        let mut columns = Vec::new();
        let mut rows: Vec<&str> = Vec::new();
        by_key(&mut operations, &|one| (history.operations[one].call, 0));
        for operation in history.pick(&operations) {
            columns.extend([operation.call].into_iter().chain(operation.returned));
            if !rows.contains(&&*operation.process) {
                rows.push(&operation.process);
            }
        }
        columns.sort_unstable();
        columns.dedup();
        let number = |row: usize| rows[row].parse().unwrap_or(u64::MAX);
        let mut places: Vec<usize> = (0..rows.len()).collect();
        by_key(&mut places, &|row| (number(row), 0));
        let rows = places.into_iter().map(|row| rows[row]).collect();
        let step = STEP.0;
        let mut picture =
            Self { history, operations, order, stuck, columns, rows, step, left_out, found };
        picture.step = picture.wide_enough();
        picture
    }

    fn label(&self, operation: &Operation) -> String {
        operation.about(self.found.map_or(&[], |found| &found.keys))
    }

    /// The width of columns: few operations get enough for their labels, many share the space.
    fn wide_enough(&self) -> usize {
        const FEW: usize = 12;
        if self.operations.len() > FEW {
            return STEP.0;
        }
        let needed = self.history.pick(&self.operations).map(|operation| {
            let columns = (self.end(operation) - self.x(operation.call)).div_ceil(STEP.0);
            (self.label(operation).chars().count() * LETTER + 20) / columns.max(1)
        });
        needed.max().unwrap_or(0).clamp(STEP.0, STEP.1)
    }

    fn x(&self, moment: u64) -> usize {
        let column = self.columns.partition_point(|column| *column < moment);
        LEFT + column * self.step
    }

    fn y(&self, operation: &Operation) -> usize {
        let row = self.rows.iter().position(|row| *row == &*operation.process);
        TOP + row.unwrap_or(0) * ROW
    }

    fn end(&self, operation: &Operation) -> usize {
        let open = || LEFT + self.columns.len() * self.step;
        let end = operation.returned.map_or_else(open, |returned| self.x(returned));
        // An operation without a duration still needs space for its label.
        end.max(self.x(operation.call) + self.step - 12)
    }

    fn draw(&self) -> String {
        let width = LEFT + (self.columns.len() + 1) * self.step;
        let height = TOP + self.rows.len() * ROW + 12;
        let mut svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"Timeline\">\
             <style>{STYLE}</style>\n"
        );
        if self.left_out > 0 {
            let text = format!("{} more operations are not drawn", self.left_out);
            let _ = writeln!(svg, "<text class=\"soft\" x=\"{LEFT}\" y=\"16\">{text}</text>");
        }
        self.draw_faults(&mut svg, height);
        for (index, row) in self.rows.iter().enumerate() {
            let y = TOP + index * ROW + BAR / 2;
            let _ = writeln!(
                svg,
                "<line class=\"row\" x1=\"{LEFT}\" x2=\"{width}\" y1=\"{y}\" y2=\"{y}\"/>\
                 <text class=\"soft\" x=\"8\" y=\"{}\">client {}</text>",
                y + 5,
                escaped(row)
            );
        }
        for index in &self.operations {
            self.draw_operation(&mut svg, *index);
        }
        self.draw_order(&mut svg);
        self.draw_dependencies(&mut svg);
        svg.push_str("</svg>\n");
        svg
    }

    fn draw_operation(&self, svg: &mut String, index: usize) {
        let operation = &self.history.operations[index];
        let (x, y) = (self.x(operation.call), self.y(operation));
        let width = self.end(operation) - x;
        let label = self.label(operation);
        let room = (width - 10) / LETTER;
        let short: String = if label.chars().count() > room {
            label.chars().take(room.saturating_sub(1)).chain(['…']).collect()
        } else {
            label.clone()
        };
        let stuck = if Some(index) == self.stuck { " stuck" } else { "" };
        let open = if operation.outcome == Outcome::Unknown { " open" } else { "" };
        let place = match self.order.iter().position(|one| *one == index) {
            _ if !stuck.is_empty() => "; no place is left for it".to_owned(),
            Some(place) => format!("; number {} in the order found", place + 1),
            None => String::new(),
        };
        let lines = self.history.places(operation);
        let title = format!("{label} — client {}, {lines}{place}", operation.process);
        let _ = writeln!(
            svg,
            "<g class=\"bar{stuck}{open}\" tabindex=\"0\"><title>{}</title>\
             <rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{BAR}\" rx=\"4\"/>\
             <text x=\"{}\" y=\"{}\">{}</text></g>",
            escaped(&title),
            x + 7,
            y + 17,
            escaped(&short)
        );
    }

    /// Draws a line through the operations in the found order.
    fn draw_order(&self, svg: &mut String) {
        let mut points = Vec::new();
        let mut least = 0;
        for operation in self.history.pick(&self.order) {
            let x = least.max(self.x(operation.call) + 3);
            points.push((x, self.y(operation) + BAR));
            least = x + 3;
        }
        if points.len() < 2 {
            return;
        }
        let line: Vec<String> = points.iter().map(|(x, y)| format!("{x},{y}")).collect();
        let _ = writeln!(svg, "<polyline class=\"order\" points=\"{}\"/>", line.join(" "));
        for (x, y) in points {
            let _ = writeln!(svg, "<circle class=\"point\" cx=\"{x}\" cy=\"{y}\" r=\"4\"/>");
        }
    }

    /// Draws an arrow for each dependency between transactions, with its kind.
    fn draw_dependencies(&self, svg: &mut String) {
        let Some(found) = self.found.filter(|found| !found.dependencies.is_empty()) else { return };
        svg.push_str(
            "<defs><marker id=\"tip\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"5\" \
             markerHeight=\"5\" orient=\"auto\"><path class=\"point\" d=\"M0,0L8,4L0,8z\"/></marker></defs>\n",
        );
        for (from, to, kind) in &found.dependencies {
            let [from, to] = [from, to].map(|one| &self.history.operations[*one]);
            let middle = |one: &Operation| usize::midpoint(self.x(one.call), self.end(one)) as i64;
            let [(left, start), (right, end)] =
                [from, to].map(|one| (middle(one), self.y(one) as i64));
            // Arrows in opposite directions take different ways: above and below a row, or beside
            // each other.
            let way = if (start, left) <= (end, right) { 1 } else { -1 };
            let bar = BAR as i64;
            let (start, end, aside, bend) = match start.cmp(&end) {
                Ordering::Less => (start + bar, end, 24, 0),
                Ordering::Greater => (start, end + bar, -24, 0),
                Ordering::Equal if way > 0 => (start, end, 0, -16),
                Ordering::Equal => (start + bar, end + bar, 0, 16),
            };
            let (left, right) = (left + aside, right + aside);
            let (x, y) = (i64::midpoint(left, right), i64::midpoint(start, end) + bend);
            let (label_x, label_y) = (x + aside / 2, y + if bend > 0 { 6 } else { 4 });
            let _ = writeln!(
                svg,
                "<path class=\"order\" marker-end=\"url(#tip)\" d=\"M{left},{start}Q{x},{y} {right},{end}\"/>\
                 <text x=\"{label_x}\" y=\"{label_y}\">{kind}</text>"
            );
        }
    }

    fn draw_faults(&self, svg: &mut String, height: usize) {
        let Some((first, last)) = self.columns.first().zip(self.columns.last()) else {
            return;
        };
        let within = |at: u64| (*first..=*last).contains(&at);
        for fault in self.history.faults.iter().filter(|fault| within(fault.at)).take(MOST) {
            let x = self.x(fault.at).saturating_sub(self.step / 2);
            let _ = writeln!(
                svg,
                "<g><title>{}, line {}</title><line class=\"fault\" x1=\"{x}\" x2=\"{x}\" \
                 y1=\"{}\" y2=\"{height}\"/></g>",
                escaped(&fault.text),
                fault.line,
                TOP - 12
            );
        }
    }
}
