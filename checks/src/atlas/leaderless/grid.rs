//! Prints the table of guarantees for leaderless configurations (`check atlas`). There is one grid
//! for each combination of n, versioning rule and fault. A grid has a line for each kind of read
//! repair, and a column for each pair of r and w.

use super::{Atlas, Cell, LARGEST, ONE_WRITER};

const LEGEND: &str = "\
L  linearizable: every read shows the latest write, and no later read an older one
i  new-old inversion: regular, but after the new value a read may show the old one again
o  a read that overlaps with a write may show neither of the values before and after it
s  stale: a read shows an old value though the write was acknowledged before it began
-  no read was answered after an acknowledged write
x  beside one of these: fewer than w homes hold a write that was acknowledged, or anything newer
?  the search ended early: nothing is known to be wrong, and nothing to be right

One client writes, and one reads, or reads twice, or hears of the write outside the store. For x,
two clients write, or one where only one may.
";

/// All recorded cells as plain text.
#[must_use]
pub fn grid(atlas: &Atlas) -> String {
    let mut text = LEGEND.to_owned();
    for n in 1..=LARGEST {
        let cells: Vec<_> =
            Cell::all(n).filter(|cell| atlas.0.contains_key(&cell.name())).collect();
        let blocks =
            cells.chunk_by(|one, other| (one.versions, one.fault) == (other.versions, other.fault));
        text.extend(blocks.map(|block| told(atlas, block)));
    }
    text
}

/// The cells of one n, versioning rule and fault.
fn told(atlas: &Atlas, block: &[Cell]) -> String {
    let Some(any) = block.first() else { return String::new() };
    let Cell { n, versions, fault, .. } = *any;
    let columns = (1..=n).map(|w| format!("{:4}", format!("w={w}"))).collect::<String>();
    let heads = (1..=n).map(|r| format!("{:width$}", format!("r={r}"), width = columns.len() + 2));
    let heads = heads.collect::<String>();
    let columns = vec![columns; usize::from(n)].join("  ");
    let line = |label: &str, rest: &str| format!("{label:18}{rest}").trim_end().to_owned() + "\n";
    let mut text = format!("\nn = {n}, versions: {versions}, fault: {fault}\n");
    text += &line("", &heads);
    text += &line("write-back", &columns);
    for cells in block.chunk_by(|one, other| one.write_back == other.write_back) {
        let groups = cells.chunk_by(|one, other| one.r == other.r).map(|group| {
            let letters = group.iter().filter_map(|cell| atlas.0.get(&cell.name()));
            letters.map(|letters| format!("{letters:4}")).collect::<String>()
        });
        text += &line(cells[0].write_back, &groups.collect::<Vec<_>>().join("  "));
    }
    let reads = any.flags("W", "R", "WRITE-BACK", ONE_WRITER).join(" ");
    format!("{text}check ask leaderless {reads} --all\n")
}
