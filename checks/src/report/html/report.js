"use strict";
// The list: rows that the search finds, with the chosen protocol and result. It finds what
// `check list` does: scenarios with such a name, and those that the term means; else those whose
// texts have all words; else those that decide what a source of this name shows. The part of the
// address after # holds the filter.
const rows = [...document.querySelectorAll("tbody tr[data-family]")];
if (rows.length > 0) {
  const [search, family, result] = ["search", "family", "result"].map((id) => document.getElementById(id));
  const shown = document.getElementById("shown");
  const sentences = JSON.parse(document.getElementById("properties").textContent);
  const texts = new Map(rows.map((row) => {
    const names = row.dataset.names.split("|");
    const said = names.map((name) => sentences[name] ?? "");
    return [row, [row.cells[0].textContent, ...names, ...said].join("|").toLowerCase()];
  }));
  const hasWords = (text, part) => part.split(/\s+/).every((word) => text.split(/\s+/).includes(word));
  const letters = (text) => text.replaceAll(/[-_. ]/g, "");
  const found = (wanted) => {
    const means = (test) => (row) => row.dataset.terms.split("|").some((term) => term && test(term));
    const tests = [
      (row) => row.dataset.names.toLowerCase().split("|").some((name) => name.includes(wanted)) ||
        means((term) => letters(term) === letters(wanted))(row),
      means((term) => hasWords(wanted, term) || hasWords(term, wanted)),
      (row) => wanted.split(/\s+/).every((word) => texts.get(row).includes(word)),
      (row) => row.dataset.sources.toLowerCase().includes(wanted),
    ];
    const found = tests.map((test) => () => rows.filter(test));
    return new Set(found.reduce((rows, next) => (rows.length > 0 ? rows : next()), []));
  };
  const filter = () => {
    const chosen = found(search.value.trim().toLowerCase());
    let count = 0;
    for (const row of rows) {
      row.hidden = !(chosen.has(row) &&
        (!family.value || row.dataset.family === family.value) &&
        (!result.value || row.dataset.result === result.value));
      count += row.hidden ? 0 : 1;
    }
    shown.textContent = `${count} of ${rows.length} scenarios`;
  };
  const fields = [search, family, result];
  const open = () => {
    const given = new URLSearchParams(location.hash.slice(1));
    for (const field of fields) field.value = given.get(field.id) ?? "";
    filter();
  };
  const typed = () => {
    history.replaceState(null, "", `#${new URLSearchParams(fields.filter((it) => it.value).map((it) => [it.id, it.value]))}`);
    filter();
  };
  for (const field of fields) field.addEventListener("input", typed);
  addEventListener("hashchange", open);
  addEventListener("pageshow", open);
  open();
}
