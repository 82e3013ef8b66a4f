"use strict";
// The page of a trace, served by `explore` or as one file. All text goes through textContent.
// The address is that of Stateright's page: #/steps/0/3/1 is a path, and ?offset=2 the number of
// steps before its end.
const world = JSON.parse(document.getElementById("data").textContent);
const LANE = 30;
const byId = (id) => document.getElementById(id);
const endings = new Map(world.findings.filter((found) => found.path).map((found) => [found.path.join("/"), found]));
const films = new Map(Object.entries(world.films));
let shown = { path: [], film: null, at: 0 };

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  const unbroken = (child) => (typeof child === "string" ? child.replace(/ ([·=]) /g, "\u00a0$1\u00a0") : child);
  made.append(...children.flat().filter((child) => (child ?? false) !== false).map(unbroken));
  return made;
}

function shape(tag, attributes, text = "") {
  const made = document.createElementNS(byId("arrows").namespaceURI, tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.textContent = text;
  return made;
}

async function ask(address, options) {
  const answer = await fetch(address + location.search, options);
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}

// Navigation

function go(path, offset = 0, { replace = false } = {}) {
  const hash = `#/steps/${path.join("/")}${offset > 0 ? `?offset=${offset}` : ""}`;
  if (replace) location.replace(hash);
  else location.hash = hash;
}

function goToStep(step) {
  const last = shown.film.steps.length;
  go(shown.path, last - Math.min(Math.max(step, 0), last), { replace: true });
}

/** The path to the shown state. The stages of a preparation come before any path. */
function pathHere() {
  return shown.path.slice(0, Math.max(shown.at - shown.film.prepared, 0) + 1);
}

async function open() {
  const hash = location.hash;
  const [, steps, offset] = hash.match(/^#\/steps\/([\d/]*\d)\/?(?:\?offset=(\d+))?$/) ?? [];
  const path = steps ? steps.split("/").map(Number) : world.findings[world.shown]?.path ?? [0];
  const key = path.join("/");
  try {
    if (!films.has(key) && !world.live) throw new Error("this file has no such path");
    if (!films.has(key)) films.set(key, await ask(`/.film/${key}`));
  } catch (error) {
    return tell("open", `This path cannot be shown: ${error.message}`);
  }
  if (hash !== location.hash) return;
  const searched = films.get(key);
  const property = ending(path)?.property ?? searched.frames.at(-1).violations[0]?.property;
  const film = searched.finished[property] ?? searched;
  const isOther = film !== shown.film;
  shown = { path, film, at: Math.max(film.steps.length - Number(offset ?? 0), 0) };
  if (isOther) showPath();
  showStep();
}

// The path

function tell(tone, text, more) {
  byId("finding").className = tone;
  byId("finding").replaceChildren(text, more ? element("small", {}, more) : "");
}

/** The finding that the path was searched for, the asked one first. */
function ending(path = shown.path) {
  const [asked, key] = [world.findings[world.shown], path.join("/")];
  return asked?.path?.join("/") === key ? asked : endings.get(key);
}

function showPath() {
  const { film } = shown;
  const [found, asked] = [ending(), world.findings[world.shown]];
  const [violation] = film.frames.at(-1).violations;
  if (found) {
    const { name, rule } = world.properties[found.property];
    const later = film.calm === undefined || film.calm === null ? "" : ", as the steps after “Faults end” show";
    tell(found.tone, found.told, `${name}: ${found.verdict}${later}. ${rule}`);
  } else if (violation) {
    const { name, rule } = world.properties[violation.property];
    tell("bad", `✗ ${violation.what}.`, `${name} is violated at the end of this path. ${rule}`);
  } else if (asked && !asked.path) {
    const { name, rule } = world.properties[asked.property];
    tell(asked.tone, `${name}: ${asked.verdict}. There is no trace to show.`, rule);
  } else {
    tell("", "A path of your own. No safety property is violated at its end.");
  }
  byId("reenact").hidden = !world.reenact || found !== world.findings[0];
  byId("reenact").lastChild.textContent = world.reenact;
  const cycle = found?.cycle ?? 0;
  const start = film.steps.length - cycle;
  const rows = [stepRow(0, { headline: "The first state", changes: [] })];
  film.steps.forEach((step, index) => {
    if (index === start) rows.push(element("li", { className: "note" }, "↻ From here on, for ever:"));
    rows.push(stepRow(index + 1, step, index >= start));
  });
  if (cycle > 0) rows.push(element("li", { className: "note" }, `↻ The state is that after step ${start} again.`));
  if (found?.then) rows.push(element("li", { className: "note" }, `■ … ${found.then}.`));
  byId("steps").replaceChildren(...rows);
  byId("trace").style.setProperty("--lanes", `${film.participants.length * LANE + 8}px`);
  byId("lanes").replaceChildren(
    ...film.participants.map((title) => element("abbr", { title }, title[0] + (title.match(/\d+$/)?.[0] ?? title.slice(1, 3)))), controls);
}

function stepRow(number, step, isCycle = false) {
  const frame = shown.film.frames[number];
  const before = new Set(shown.film.frames[number - 1]?.violations.map((it) => it.property));
  const broken = frame.violations.filter((it) => !before.has(it.property)).map((it) => world.properties[it.property].name);
  const breaks = broken.length > 0;
  const words = step.arrow ? [element("b", {}, shown.film.participants[step.arrow.to]), ` ← ${step.arrow.label}`] : [step.headline];
  const changes = step.changes.filter((change) => change !== "persists").join("; ");
  const text = element("span", { className: "text" },
    element("span", {}, frame.fault && "⚡ ", words), changes !== "" && element("small", {}, ` ⇒ ${changes}`),
    breaks && element("strong", {}, `✗ breaks ${broken.join(", ")}`));
  const title = [step.headline, ...step.changes, ...(step.sends ?? [])].join("\n");
  const button = element("button", { title, onclick: () => goToStep(number), tabIndex: -1 },
    element("span", { className: "number" }, `${number}`), text);
  const classes = [breaks && "violated", isCycle && "cycle", number - 1 === shown.film.calm && "divider"];
  return element("li", { className: classes.filter(Boolean).join(" ") }, button);
}

/** Lifelines beside the steps, with an arrow from the step that sends a message to the one that receives it. */
function drawArrows() {
  const { film, at } = shown;
  const top = byId("drawn").getBoundingClientRect().top;
  const ys = [...byId("steps").querySelectorAll("button")].map((row) => row.getBoundingClientRect().top - top + 12);
  const x = (lane) => lane * LANE + LANE / 2;
  const clients = shown.film.participants.length - film.frames[0].replicas.length;
  const drawn = shown.film.participants.map((_, lane) => shape("path", { class: "life", d: `M${x(lane)},0V${ys.at(-1) + 10}` }));
  film.steps.forEach((step, index) => {
    const [number, y] = [index + 1, ys[index + 1]];
    const when = number === at ? "now" : "";
    film.frames[number].replicas.forEach((replica, id) => {
      if (replica.down) drawn.push(shape("path", { class: "down", d: `M${x(clients + id)},${y}V${ys[number + 1] ?? y + 10}` }));
    });
    if (step.arrow) {
      const [fromX, fromY, toX] = [x(step.arrow.from), ys[step.arrow.sent], x(step.arrow.to)];
      const angle = Math.atan2(y - fromY, toX - fromX);
      const back = (length, turn) => `${toX - length * Math.cos(angle + turn)},${y - length * Math.sin(angle + turn)}`;
      drawn.push(shape("path", { class: `arrow ${when}`, d: `M${fromX},${fromY}L${back(4, 0)}M${back(11, 0.35)}L${back(4, 0)}L${back(11, -0.35)}` }));
    }
    if (step.place !== null) drawn.push(shape("circle", { class: when, cx: x(step.place), cy: y, r: 3.5 }));
  });
  byId("arrows").replaceChildren(...drawn);
}

// The state

function showStep() {
  const { film, at } = shown;
  const frame = film.frames[at];
  byId("steps").querySelectorAll("button").forEach((row, number) => {
    row.tabIndex = number === at ? 0 : -1;
    if (number !== at) return row.removeAttribute("aria-current");
    row.setAttribute("aria-current", "step");
    if (byId("steps").contains(document.activeElement)) row.focus();
    row.scrollIntoView({ block: "nearest" });
  });
  drawArrows();
  byId("when").textContent = at === 0 ? "Replicas in the first state" : `Replicas after step ${at} of ${film.steps.length}`;
  byId("replicas").replaceChildren(table(frame, film.frames[at - 1]));
  byId("legend").textContent = [
    [".item.tentative", "Dashed: may be undone."], [".item[style*='--e']", "e1, e2, …: the epoch of an entry."], [".changed", "Dotted line: changed by this step."],
  ].filter(([sign]) => byId("replicas").querySelector(sign)).map(([, meaning]) => meaning).join(" ");
  byId("clients").replaceChildren(...frame.clients.flatMap((heard, id) =>
    heard.length > 0 ? [element("li", {}, element("b", {}, `Client ${id}`), ` ${heard.join("; ")}`)] : []));
  byId("flight-count").textContent = `In flight: ${frame.flight.length}`;
  byId("flight").replaceChildren(...frame.flight.map(({ from, to, label, sent }) =>
    element("li", {}, `${shown.film.participants[from]} → ${shown.film.participants[to]}: ${label}`, element("small", {}, `sent in step ${sent}`))));
  byId("properties").replaceChildren(...world.properties.flatMap((property, index) => propertyRow(property, index, frame)));
  byId("ways").hidden = !world.live || at > (film.calm ?? Infinity);
  if (world.live) showChoices();
  if (world.live) byId("plain").href = `/plain${location.search}#/steps/${pathHere().join("/")}`;
}

/** A row for each replica, with the same columns in every state of the path. Many fields are rows themselves. */
function table(frame, before) {
  const names = shown.film.columns;
  const cell = (replica, id, name) => {
    const field = replica.fields[name] ?? "";
    const isChanged = before && !replica.down && JSON.stringify(before.replicas[id].fields[name] ?? "") !== JSON.stringify(field);
    const content = typeof field === "string" ? field || "–" : field.map(({ label, epoch, tentative }) =>
      element("span", { className: tentative ? "item tentative" : "item", style: epoch === null ? "" : `background:var(--e${(epoch + 5) % 6})` }, label));
    return element("td", { className: `${isChanged ? "changed" : ""} ${replica.down ? "stopped" : ""}` }, content);
  };
  const titles = frame.replicas.map((replica) => replica.title + (replica.down ? " (down)" : ""));
  const isTurned = names.length > 8;
  const cells = isTurned
    ? names.map((name) => frame.replicas.map((replica, id) => cell(replica, id, name)))
    : frame.replicas.map((replica, id) => names.map((name) => cell(replica, id, name)));
  const [across, down] = isTurned ? [titles, names] : [names, titles];
  return element("table", {},
    element("thead", {}, element("tr", {}, element("td", {}), across.map((name) => element("th", { scope: "col" }, name)))),
    element("tbody", {}, cells.map((row, index) => element("tr", {}, element("th", { scope: "row" }, down[index]), row))));
}

function propertyRow({ name, kind, rule }, index, frame) {
  const isTrue = frame.truths[index];
  // A safety property stays violated for the rest of a path, even if it is true of a later state or
  // step.
  const brokenAt = shown.film.frames.slice(0, shown.at + 1).findIndex((it) => it.violations.some((of) => of.property === index));
  const isBroken = brokenAt >= 0;
  if (!isBroken && (kind === "foundation" || shown.at > (shown.film.calm ?? Infinity))) return [];
  const [sign, tone, said] = isBroken ? ["✗", "bad", brokenAt === shown.at ? "violated" : `violated in step ${brokenAt}`] : isTrue === undefined ? ["·", "faint", "not judged here"] : {
    witness: isTrue ? ["●", "good", "reached"] : ["○", "faint", "not reached"],
    liveness: isTrue ? ["●", "good", "true now"] : ["○", "open", "not true now"],
  }[kind] ?? (isTrue ? ["✓", "good", ""] : ["✗", "bad", "violated"]);
  const found = world.findings.find((it) => it.property === index);
  const verb = kind === "witness" ? "reach" : "break";
  const isOpen = kind === "liveness" || !isBroken && isTrue === (kind !== "witness");
  const way = world.live
    ? isOpen && element("button", { title: `From here, the shortest way to ${verb} ${name}`, onclick: () => search(index, verb) }, `${verb} it`)
    : found?.path && found !== ending() && element("button", { onclick: () => { world.shown = world.findings.indexOf(found); shown.film = null; go(found.path); open(); } }, "show its trace");
  const row = element("li", { title: rule }, way || null, element("span", { className: tone }, `${sign} ${name}${said && `: ${said}`}`),
    !world.live && found && element("small", {}, `in all states: ${found.verdict}`));
  row.dataset.property = name;
  return [row];
}

// Other steps: they come from Stateright's Explorer, and searches from the engine.

async function showChoices() {
  const [from, path] = [shown, pathHere()];
  // The steps of a preparation and of a calm period are fixed.
  byId("live").hidden = shown.at < shown.film.prepared || shown.at > (shown.film.calm ?? Infinity);
  byId("choices").replaceChildren();
  const choices = await ask(`/.states/${path.join("/")}`).catch((error) => tell("open", `The server does not answer: ${error.message}`));
  if (from !== shown || !choices) return;
  const row = ({ actionIndex, headline, details, fault, state }) => {
    const text = `${fault ? "⚡ " : ""}${headline}`;
    const isNext = shown.path[path.length] === actionIndex;
    const take = () => (isNext ? goToStep(shown.at + 1) : go([...path, actionIndex]));
    const why = details.filter((detail) => !/^(sends|persists)/.test(detail)).join("; ");
    return element("li", {}, state ? element("button", { onclick: take }, isNext && "→ ", text) : text, element("small", {}, why));
  };
  const [acting, idle] = [choices.filter((choice) => choice.state), choices.filter((choice) => !choice.state)];
  byId("choices").replaceChildren(...(acting.length > 0 ? acting.map(row) : [element("li", {}, "Nothing more can happen within the bounds.")]));
  byId("idle-count").textContent = `Without effect: ${idle.length}`;
  byId("idle").replaceChildren(...idle.map(row));
}

async function search(property, verb) {
  const { name } = world.properties[property];
  byId("searched").textContent = `Searching from here for the shortest way to ${verb} ${name} …`;
  const found = await ask(`/.search/${property}/${pathHere().join("/")}`, { method: "POST" }).catch((error) => ({ verdict: error.message }));
  byId("searched").textContent = found.path ? "" : `From here, ${name}: ${found.verdict}.`;
  if (!found.path) return;
  endings.set(found.path.join("/"), found);
  shown.film = null;
  go(found.path);
  open();
}

// The parts that never change

byId("question").textContent = world.question;
byId("world").textContent = world.summary;
byId("situation").append(...world.situation.flatMap(([name, text]) => [element("dt", {}, name), element("dd", {}, text)]));
byId("in-flight").open = !world.live;
byId("links").append(...world.links.map(([title, href]) => element("a", { href }, title)));
// A path means nothing without its scenario, so an address that may be copied has to name both.
if (world.live && !location.search) history.replaceState(null, "", `?${world.query}${location.hash}`);
if (world.live) byId("links").append(element("a", { id: "plain" }, "Stateright's page"));
const controls = element("span", { id: "controls" }, element("span", {}, "⚡ a fault or a timeout"),
  element("button", { onclick: () => goToStep(shown.at - 1), title: "Left or up arrow" }, "← Back"),
  element("button", { onclick: () => goToStep(shown.at + 1), title: "Right or down arrow" }, "Next →"));
addEventListener("keydown", (event) => {
  const step = { ArrowLeft: shown.at - 1, ArrowUp: shown.at - 1, ArrowRight: shown.at + 1, ArrowDown: shown.at + 1, Home: 0, End: Infinity }[event.key];
  if (step === undefined || !shown.film || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  goToStep(step);
});
addEventListener("hashchange", open);
addEventListener("resize", () => shown.film && drawArrows());
open();
