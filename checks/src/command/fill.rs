//! Wraps the paragraphs and list items of generated Markdown, as those of the hand-written pages
//! are.

const WIDTH: usize = 100;

/// `markdown` with each line of prose wrapped. Tables, headings and code keep their lines.
pub(super) fn filled(markdown: &str) -> String {
    let (mut text, mut is_code) = (String::new(), false);
    for line in markdown.lines() {
        is_code ^= line.starts_with("```");
        if is_code || line.starts_with(['|', '#']) || line.chars().count() <= WIDTH {
            text += &format!("{line}\n");
            continue;
        }
        let content = line.trim_start();
        let marker = content.split_once(' ').filter(|(word, _)| begins_a_block(word));
        let content = marker.map_or(content, |(_, rest)| rest);
        let mut row = line[..line.len() - content.len()].to_owned();
        let indent = " ".repeat(row.len());
        for (index, unit) in units(content).iter().enumerate() {
            if index > 0 && row.chars().count() + 1 + unit.chars().count() > WIDTH {
                text += &format!("{row}\n");
                row.clone_from(&indent);
            } else if index > 0 {
                row.push(' ');
            }
            row += unit;
        }
        text += &format!("{row}\n");
    }
    text
}

/// The parts of `prose` between which a line may end. Code and the text of a link stay whole.
fn units(prose: &str) -> Vec<String> {
    let mut units: Vec<String> = Vec::new();
    for word in prose.split(' ').filter(|word| !word.is_empty()) {
        let is_open = |unit: &str| {
            let outside_code: String = unit.split('`').step_by(2).collect();
            unit.matches('`').count() % 2 == 1 || outside_code.rfind('[') > outside_code.rfind(']')
        };
        match units.last_mut() {
            Some(last) if is_open(last) || begins_a_block(word) => *last += &format!(" {word}"),
            Some(_) | None => units.push(word.to_owned()),
        }
    }
    units
}

/// Whether `word` would begin a list item, a quotation or a heading at the start of a line.
fn begins_a_block(word: &str) -> bool {
    let number = word.strip_suffix(['.', ')']).is_some_and(|it| it.parse::<u32>().is_ok());
    number || ["-", "+", "*", "#"].contains(&word) || word.starts_with(['>', '|'])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrapped_item_keeps_its_indent_its_code_and_its_meaning() {
        let start = format!("  1. {}", "word ".repeat(18));
        for (end, wrapped) in [
            ("x `a b c`", "x\n     `a b c`"),
            ("x [case 1](a)", "x\n     [case 1](a)"),
            ("x rule 3. Then", "x\n     rule 3. Then"),
            ("x yz - 1", "x\n     yz - 1"),
        ] {
            assert_eq!(filled(&format!("{start}{end}")), format!("{start}{wrapped}\n"));
        }
        let table = format!("| {start} |  a long row |\n```\n{start} a long line\n```\n");
        assert_eq!(filled(&table), table);
    }
}
