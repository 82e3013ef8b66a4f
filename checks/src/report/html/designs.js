"use strict";
// Puts the changed settings of a row into the address, and fetches that row cell by cell.
const form = document.querySelector("form");
form?.addEventListener("submit", (event) => {
  event.preventDefault();
  const isChanged = ({ value, dataset }) => (value !== dataset.shown || "chosen" in dataset) && value !== dataset.usual;
  const spelt = (text) => encodeURIComponent(text.trim()).replace(/%(3D|2C|2F)/g, decodeURIComponent);
  const changes = [...form.querySelectorAll("[name]")].filter(isChanged).map((it) => `+${it.name}=${spelt(it.value)}`);
  location.href = `/designs?row=design-${form.dataset.row}${changes.join("")}`;
});
(document.getElementById("variant") ?? form)?.scrollIntoView({ block: "center" });

(async () => {
  const kind = (words) => words.replace("proved", "holds").replace("†", "");
  for (const cell of document.querySelectorAll("[data-from]")) {
    cell.textContent = "searching …";
    try {
      const answer = await fetch(cell.dataset.from);
      if (!answer.ok) throw new Error(await answer.text());
      const { words, tone, address } = await answer.json();
      const isChanged = kind(words) !== kind(cell.dataset.was);
      cell.replaceChildren(Object.assign(document.createElement("a"), { href: address, className: tone, textContent: words }));
      Object.assign(cell, { className: isChanged ? "changed" : "", title: isChanged ? `The row above says: ${cell.dataset.was}` : "" });
    } catch (error) {
      Object.assign(cell, { className: "open", textContent: "not decided", title: error.message });
    }
  }
})();
