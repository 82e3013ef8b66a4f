"use strict";
// Fetches the cells of a changed row, and lets the focus survive a submit of its form.
const form = document.querySelector("form");
form?.addEventListener("submit", () => {
  form.action = `/designs#${form.contains(document.activeElement) && document.activeElement.id || "show"}`;
});

(async () => {
  const cells = document.querySelectorAll("[data-from]");
  if (cells.length === 0) return;
  const kind = (words) => words.replace("proved", "holds");
  const made = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const stop = new AbortController();
  const [progress, text] = [made("p", { id: "progress", role: "status" }), made("span", { textContent: "Searching …" })];
  progress.append(text, made("button", { textContent: "Cancel", onclick: () => stop.abort() }));
  form.before(progress);
  for (const cell of cells) {
    cell.textContent = "searching …";
    try {
      const { words, tone, address } = await result(cell.dataset.from, stop.signal, (told) => { text.textContent = `Searching: ${told}.`; });
      const isChanged = kind(words) !== kind(cell.dataset.was);
      cell.replaceChildren(made("a", { href: address, className: tone, textContent: words }));
      Object.assign(cell, { className: isChanged ? "changed" : "", title: isChanged ? `The row above says: ${cell.dataset.was}` : "" });
    } catch (error) {
      Object.assign(cell, { className: "open", textContent: stop.signal.aborted ? "cancelled" : `not decided: ${error.message}` });
    }
  }
  progress.remove();
})();
