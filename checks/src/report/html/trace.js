"use strict";
// The page of a trace, served by `explore` or as one file. All text goes through textContent.
// The page is a function of its address. In #/steps/0/3/1?step=2&property=NAME&search=NAME, the
// numbers are a path as on Stateright's page. The rest is optional: the selected step, the property
// that the path was searched for, and the one that is searched for from the selected step.
const world = JSON.parse(document.getElementById("data").textContent);
const lane = () => parseInt(getComputedStyle(document.body).getPropertyValue("--lane"));
const byId = (id) => document.getElementById(id);
const indexOf = (name) => world.properties.findIndex((it) => it.name === name);
const [asked] = world.findings;
const films = new Map(Object.entries(world.films));
let shown = { path: [], film: null, at: 0 };
/** Ends the requests of the address that was shown before. */
let leaving = new AbortController();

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

const ask = (place, onProgress) => result(place + location.search, leaving.signal, onProgress);

// Navigation

function go(path, parameters = {}, { replace = false } = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined));
  const hash = `#/steps/${path.join("/")}${query.size > 0 ? `?${query}` : ""}`;
  history[replace ? "replaceState" : "pushState"](null, "", hash);
  open();
}

function goToStep(step) {
  go(shown.path, { step: Math.min(Math.max(step, 0), shown.film.steps.length), property: shown.property }, { replace: true });
}

/** The path to the shown state. The stages of a preparation come before any path. */
function pathHere() {
  return shown.path.slice(0, Math.max(shown.at - shown.film.prepared, 0) + 1);
}

function readAddress() {
  if (location.hash === "") return { path: asked?.path ?? [0] };
  const [, steps, query] = location.hash.match(/^#\/steps\/(\d+(?:\/\d+)*)\/?(?:\?(.*))?$/) ?? [];
  const { step, property, search, ...others } = Object.fromEntries(new URLSearchParams(query));
  if (!steps || Object.keys(others).length > 0 || !/^\d+$/.test(step ?? "0")) throw new Error(`${location.hash} is no path`);
  const unknown = [property, search].find((name) => name !== undefined && indexOf(name) < 0);
  if (unknown !== undefined) throw new Error(`the scenario has no property ${unknown}`);
  return { path: steps.split("/").map(Number), step: step && Number(step), property, search };
}

/** Everything that the address shows, except for what depends on the selected step. */
async function load({ path, property }) {
  const key = path.join("/");
  if (key === shown.path.join("/") && property === shown.property && shown.film) return shown;
  if (!films.get(key) && !world.live) throw new Error("this file has no such path");
  if (!films.get(key)) films.set(key, await ask(`/.film/${key}`));
  const [searched, name] = [films.get(key), property ?? asked?.property];
  let found = world.findings.find((it) => it.property === name && it.path?.join("/") === key);
  const isOfPaths = property !== undefined && world.properties[indexOf(property)].kind !== "safety";
  if (!found && isOfPaths && world.live) found = await ask(`/.ending/${property}/${key}`);
  const own = indexOf(name);
  const isOwnBroken = searched.frames.some((it) => it.violations.some((of) => of.property === own));
  const atEnd = found && !isOwnBroken ? [] : searched.frames.at(-1).violations.map((it) => it.property);
  const isHarm = (it) => world.properties[it].harm;
  // The violation with which the page ends. A lemma makes way for the harm that it leads to.
  const last = atEnd.find((it) => it === own && (isHarm(it) || searched.finished[it])) ?? atEnd.find(isHarm) ?? atEnd.find((it) => it === own) ?? atEnd[0];
  const calm = searched.finished[last];
  // The state in which a request is bound to fail keeps its verdict.
  const film = calm ? { ...calm, frames: [...searched.frames, ...calm.frames.slice(searched.frames.length)] } : searched;
  return { path, property, film, found, own, last };
}

async function open() {
  leaving.abort();
  const { signal } = (leaving = new AbortController());
  const hadFocus = document.querySelector("main").contains(document.activeElement);
  delete document.body.dataset.shown;
  try {
    const address = readAddress();
    const loaded = await load(address);
    if (signal.aborted) return;
    const at = address.step ?? loaded.film.steps.length;
    if (at > loaded.film.steps.length) throw new Error(`the path has no step ${at}`);
    const isOther = loaded !== shown;
    shown = { ...loaded, at };
    document.querySelector("main").hidden = false;
    if (isOther) showPath();
    showStep(hadFocus);
    if (world.live) await Promise.all([showChoices(), address.search && search(address.search)]);
  } catch (error) {
    if (signal.aborted) return;
    shown = { path: [], film: null, at: 0 };
    document.querySelector("main").hidden = true;
    tell("open", `This address cannot be shown: ${error.message}.`, element("a", { href: `#/steps/${(asked?.path ?? [0]).join("/")}` }, "Go back to the start of this scenario."));
  }
  // Tests wait for this.
  if (!signal.aborted) document.body.dataset.shown = location.href;
}

// The path

function tell(tone, text, ...more) {
  byId("finding").className = tone;
  byId("finding").replaceChildren(text, ...more.filter(Boolean).map((it) => element("small", {}, it)));
}

/** The first step of the path that violates a property, with what has happened. */
function firstViolation(property) {
  const isOwn = (it) => property === undefined || it.property === property;
  const step = shown.film.frames.findIndex((it) => it.violations.some(isOwn));
  return step < 0 ? undefined : { step, ...shown.film.frames[step].violations.find(isOwn) };
}

function showFinding() {
  const { film, found, own, last } = shown;
  const atEnd = film.frames.at(-1).violations.find((it) => it.property === last);
  const first = firstViolation(own) ?? (found ? undefined : firstViolation(last));
  const verdict = ({ property, step }) => `${world.properties[property].name}: violated in ${step} ${step === 1 ? "step" : "steps"}`;
  if (first) {
    const main = atEnd ? { ...firstViolation(last), what: atEnd.what } : first;
    const later = (film.calm ?? false) === false ? "" : ", as the steps after “Faults end” show";
    tell("bad", `✗ ${main.what}.`, `${verdict(main)}${later}. ${world.properties[main.property].rule}`,
      first.property !== main.property && `Also on this path, ${verdict(first)}. ${first.what}.`);
  } else if (found) {
    tell(found.tone, found.told, `${found.property}: ${found.verdict}. ${world.properties[own].rule}`);
  } else if (asked && !asked.path) {
    tell(asked.tone, `${asked.property}: ${asked.verdict}. There is no trace to show.`, world.properties[indexOf(asked.property)].rule);
  } else {
    tell("", "A path of your own. It violates no safety property.");
  }
}

function showPath() {
  const { film, found } = shown;
  showFinding();
  byId("reenact").hidden = !world.reenact || found !== asked;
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
  byId("trace").style.setProperty("--lanes", `calc(${film.participants.length} * var(--lane) + 8px)`);
  byId("lanes").replaceChildren(
    ...film.participants.map((title) => element("abbr", { title }, title[0] + (title.match(/\d+$/)?.[0] ?? title.slice(1, 3)))), controls);
}

function stepRow(number, step, isCycle = false) {
  const frame = shown.film.frames[number];
  const before = new Set(shown.film.frames[number - 1]?.violations.map((it) => it.property));
  const broken = frame.violations.filter((it) => !before.has(it.property)).map((it) => world.properties[it.property].name);
  const breaks = broken.length > 0;
  const isCalm = number > (shown.film.calm ?? Infinity);
  const words = step.arrow ? [element("b", {}, shown.film.participants[step.arrow.to]), ` ← ${step.arrow.label}`] : [step.headline];
  const changes = step.changes.filter((change) => change !== "persists").join("; ");
  const text = element("span", { className: "text" },
    element("span", {}, frame.fault && "⚡ ", words), changes !== "" && element("small", {}, ` ⇒ ${changes}`),
    breaks && element("strong", {}, isCalm ? "✗ the violation shows here" : `✗ breaks ${broken.join(", ")}`));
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
  const width = lane();
  const x = (column) => column * width + width / 2;
  const clients = shown.film.participants.length - film.frames[0].replicas.length;
  const drawn = shown.film.participants.map((_, column) => shape("path", { class: "life", d: `M${x(column)},0V${ys.at(-1) + 10}` }));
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

function showStep(hadFocus) {
  const { film, at } = shown;
  const frame = film.frames[at];
  byId("steps").querySelectorAll("button").forEach((row, number) => {
    row.tabIndex = number === at ? 0 : -1;
    if (number !== at) return row.removeAttribute("aria-current");
    row.setAttribute("aria-current", "step");
    if (hadFocus) row.focus({ preventScroll: true });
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
  byId("searched").replaceChildren();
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
  const isTurned = names.length > (innerWidth < 640 ? titles.length : 8);
  const cells = isTurned
    ? names.map((name) => frame.replicas.map((replica, id) => cell(replica, id, name)))
    : frame.replicas.map((replica, id) => names.map((name) => cell(replica, id, name)));
  const [across, down] = isTurned ? [titles, names] : [names, titles];
  return element("table", {},
    element("thead", {}, element("tr", {}, element("td", {}), across.map((name) => element("th", { scope: "col" }, name)))),
    element("tbody", {}, cells.map((row, index) => element("tr", {}, element("th", { scope: "row" }, down[index]), row))));
}

function propertyRow({ name, kind, rule, added }, index, frame) {
  const isTrue = frame.truths[index];
  // A safety property stays violated for the rest of a path, even if it is true of a later state or
  // step.
  const brokenAt = shown.film.frames.slice(0, shown.at + 1).findIndex((it) => it.violations.some((of) => of.property === index));
  const isBroken = brokenAt >= 0;
  if (!isBroken && (added || kind === "foundation" || shown.at > (shown.film.calm ?? Infinity))) return [];
  const [sign, tone, said] = isBroken ? ["✗", "bad", brokenAt === shown.at ? "violated" : `violated in step ${brokenAt}`] : isTrue === undefined ? ["·", "faint", "not judged here"] : {
    witness: isTrue ? ["●", "good", "reached"] : ["○", "faint", "not reached"],
    liveness: isTrue ? ["●", "good", "true now"] : ["○", "open", "not true now"],
  }[kind] ?? (isTrue ? ["✓", "good", ""] : ["✗", "bad", "violated"]);
  const found = world.findings.find((it) => it.property === name);
  const verb = kind === "witness" ? "reach" : "break";
  const isOpen = kind === "liveness" || !isBroken && isTrue === (kind !== "witness");
  const way = world.live
    ? isOpen && element("button", { title: `From here, the shortest way to ${verb} ${name}`, onclick: () => go(shown.path, { step: shown.at, property: shown.property, search: name }) }, `${verb} it`)
    : found?.path && found !== shown.found && element("button", { onclick: () => go(found.path, { property: name }) }, "show its trace");
  const row = element("li", { title: rule }, way || null, element("span", { className: tone }, `${sign} ${name}${said && `: ${said}`}`),
    !world.live && found && element("small", {}, `in all states: ${found.verdict}`));
  row.dataset.property = name;
  return [row];
}

// Other steps: they come from Stateright's Explorer, and searches from the engine.

async function showChoices() {
  const path = pathHere();
  // The steps of a preparation and of a fault-free period are fixed.
  byId("live").hidden = shown.at < shown.film.prepared || shown.at > (shown.film.calm ?? Infinity);
  byId("choices").replaceChildren();
  const choices = await ask(`/.states/${path.join("/")}`);
  const row = ({ actionIndex, headline, details, fault, state }) => {
    const text = `${fault ? "⚡ " : ""}${headline}`;
    const isNext = shown.path[path.length] === actionIndex;
    const take = () => (isNext ? goToStep(shown.at + 1) : go([...path, actionIndex], { step: shown.at + 1 }));
    const why = details.filter((detail) => !/^(sends|persists)/.test(detail)).join("; ");
    return element("li", {}, state ? element("button", { onclick: take }, isNext && "→ ", text) : text, element("small", {}, why));
  };
  const [acting, idle] = [choices.filter((choice) => choice.state), choices.filter((choice) => !choice.state)];
  byId("choices").replaceChildren(...(acting.length > 0 ? acting.map(row) : [element("li", {}, "Nothing more can happen within the bounds.")]));
  byId("idle-count").textContent = `Without effect: ${idle.length}`;
  byId("idle").replaceChildren(...idle.map(row));
}

async function search(name) {
  const verb = world.properties[indexOf(name)].kind === "witness" ? "reach" : "break";
  const [text, progress] = [`Searching from here for the shortest way to ${verb} ${name}`, element("span", {}, " … ")];
  byId("searched").replaceChildren(text, progress, element("button", { onclick: () => goToStep(shown.at) }, "Cancel"));
  byId("searched").scrollIntoView({ block: "nearest" });
  const found = await ask(`/.search/${name}/${pathHere().join("/")}`, (told) => { progress.textContent = `: ${told}. `; });
  if (found.path) go(found.path, { property: name }, { replace: true });
  else byId("searched").textContent = `From here, ${name}: ${found.verdict}.`;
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
