//! Reports as a self-contained web page.

use std::fmt::Write;

use holdfast_text::escaped;

use super::picture::{STYLE, svg};
use super::text::{reasons, sentence, text};
use super::{evidence, line, word};
use crate::history::History;
use crate::judgement::Judgement;

const PAGE: &str = "\
body{margin:0;padding:24px;background:var(--back);color:var(--text);font:15px/1.5 system-ui,sans-serif}\
h1{font-size:22px;margin:0 0 4px}h2{font-size:16px;margin:24px 0 8px}.broken{color:var(--badedge)}\
.kept{color:var(--order)}.picture{overflow-x:auto;border:1px solid var(--line);border-radius:6px}\
#shown{min-height:1.5em;color:var(--soft);margin:8px 0}pre{white-space:pre-wrap;font-size:13px}\
li{margin:2px 0}";

/// Shows details of the operation under the pointer or keyboard focus; a click keeps them.
const SCRIPT: &str = "\
const shown=document.getElementById('shown'),first=shown.textContent;let kept=null;\
for(const bar of document.querySelectorAll('.bar')){const title=bar.querySelector('title').textContent;\
const show=()=>{shown.textContent=title};\
bar.addEventListener('mouseenter',show);bar.addEventListener('focus',show);\
bar.addEventListener('mouseleave',()=>{shown.textContent=kept||first});\
bar.addEventListener('click',()=>{kept=title;show()})}\
document.querySelector('.stuck')?.scrollIntoView({block:'nearest',inline:'center'})";

/// Formats the report as a self-contained web page.
#[must_use]
pub fn html(file: &str, history: &History, judgement: &Judgement) -> String {
    let class = word(judgement.overall());
    let mut page = format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{file}: {class}</title>\
         <style>{STYLE}{PAGE}</style></head><body>\n\
         <h1 class=\"{class}\">{}</h1>\n<div>{file}</div>\n",
        escaped(&line(judgement)),
        file = escaped(file),
    );
    let hint = "Point at an operation to see its lines and its place in the order found.";
    let _ = writeln!(
        page,
        "<p id=\"shown\" aria-live=\"polite\">{hint}</p><div class=\"picture\">{}</div>",
        svg(history, judgement)
    );
    if let Some((guarantee, evidence)) = evidence(judgement) {
        let _ = write!(page, "<h2>Why not {guarantee}</h2><ul>");
        for reason in evidence.until.as_deref().map(sentence).into_iter().chain(reasons(evidence)) {
            let _ = write!(page, "<li>{}</li>", escaped(&reason));
        }
        page.push_str("</ul>\n");
    }
    let _ = write!(
        page,
        "<h2>Report</h2><pre>{}</pre>\n<script>{SCRIPT}</script></body></html>\n",
        escaped(&text(history, judgement))
    );
    page
}
