// Polls the node every two seconds and shows its state.

import { Chart, clock } from "/ui/charts.js";
import { element, show, utc, withCommands } from "/ui/dom.js";
import { topTables } from "/ui/top.js";

const PAUSE_MILLIS = 2000;
const HIDDEN_PAUSE_MILLIS = 30_000; // a tab in the background only keeps its title current
const STATUS_EVERY = 2; // fetch the status and the top tables in turns, because the node must query all other members for each
const KEPT_MILLIS = 600_000;
const EVENTS_SHOWN = 30;
const BACKUP_WARNING = /BACKUP|CONTINUOUS/; // matches the codes of the warnings about backups
const PENDING_SECONDS_MAX = 15; // the longest upload interval, and time for the upload

const at = id => document.getElementById(id);
const charts = [
  new Chart(at("charts"), "Key writes", "per second", [{ of: sample => sample.writes }]),
  new Chart(at("charts"), "Key reads", "per second", [{ of: sample => sample.reads }]),
  new Chart(at("charts"), "Key latency", "ms", [
    { name: "write", of: sample => sample.writeMillis },
    { name: "read", of: sample => sample.readMillis }]),
  new Chart(at("charts"), "Watches", "events per second", [{ of: sample => sample.events }], sample => sample.watches + " open"),
];

let samples = [];
let events = [];
let seen = { node: "", dataDirectory: "", started: "", step: 0, begin: 0 };
let newest = null; // the newest status, and the time of its arrival
let stale = false; // whether the latest request failed

// ---- formatting

function size(bytes) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let value = Number(bytes);
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return value.toFixed(unit >= 2 && value < 100 ? 1 : 0) + " " + units[unit];
}

function span(millis) {
  const units = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1000]];
  const [name, unit] = units.find(([, length]) => millis >= 2 * length) || units[units.length - 1];
  return Math.max(0, Math.floor(millis / unit)) + " " + name;
}

const count = number => Number(number).toLocaleString("en");
const plural = (number, word) => number + " " + word + (number === 1 ? "" : "s");
const was = state => (stale ? "was " : "") + state;

// ---- the parts of the page

function pairs(list, entries) {
  show(list, entries.flatMap(([name, value, className, more]) => {
    const term = element("dt", "", name);
    const told = element("dd", className, value);
    if (more) told.append(" ", element("small", "", more));
    const pair = element("div");
    pair.append(term, told);
    return list.id ? [pair] : [term, told];
  }));
}

/** Shows the headline, which is never paused, and repeats a problem in the tab's title. */
function say(text, className, mark) {
  const verdict = at("verdict");
  if (verdict.textContent !== text) verdict.textContent = text; // otherwise a screen reader announces it again
  verdict.className = className;
  document.title = (mark ? `${mark} ${text} · ` : "") + "Quorlite " + at("cluster").textContent;
}

function message(name, className, text, steps) {
  const made = element(name, className);
  made.append(...withCommands(text, steps, seen));
  return made;
}

function advise(text, className, steps) {
  at("advice").hidden = !text;
  at("advice").className = className;
  show(at("advice"), text ? withCommands(text[0].toUpperCase() + text.slice(1), steps, seen) : []);
}

function member(one, mixed, steps) {
  const item = element("li", one.state);
  const colour = { healthy: "good", down: "bad" }[one.state] || "fair";
  const head = element("div", "head");
  const role = (one.leader ? was("leader") : one.role) + (one.leaderPreference === "arbiter" ? ", arbiter" : "");
  head.append(element("h3", "", one.name), element("span", one.leader ? "leads" : "", role + (one.draining ? ", draining" : "")),
    element("span", "state " + colour, was(one.state) + (one.downMillis ? " " + span(Number(one.downMillis)) : "")));
  const left = one.certNotAfter && new Date(one.certNotAfter) - Date.now();
  const facts = element("dl");
  pairs(facts, [
    ...one.lagEntries ? [["Lag", one.lagEntries === "1" ? "1 entry" : one.lagEntries + " entries"]] : [],
    ...one.dbSizeBytes ? [["Database", size(one.dbSizeBytes)]] : [],
    ...one.disk ? [disk(one.disk)] : [],
    ...one.fsyncs ? [fsyncs(one.fsyncs)] : [],
    ...one.certNotAfter ? [["Certificate", left < 0 ? "expired" : span(left) + " left", left < 14 * 86_400_000 ? "fair" : ""]] : [],
    ["Address", one.peerAddress],
    ["Version", one.version || "unknown", mixed ? "fair" : ""],
  ]);
  item.append(head, facts);
  if (one.state !== "healthy") item.append(message("p", "message", one.message, steps));
  return item;
}

function disk(space) {
  const colour = { enough: "", scarce: "fair" }[space.room] ?? "bad";
  return ["Free disk space", size(space.freeBytes), colour, "of " + size(space.totalBytes)];
}

/** Highlights slow fsyncs from one in a hundred on, because occasional ones are normal. */
function fsyncs(recent) {
  return [`Fsyncs over ${recent.slowMillis} ms`, count(recent.slow), 100 * recent.slow > recent.total ? "fair" : "",
    `of ${count(recent.total)} in ${span(1000 * recent.windowSeconds)}`];
}

const ago = seconds => span(1000 * seconds) + (stale ? " earlier" : " ago");

function scheduledBackups(made = {}) {
  const last = made.lastSuccess ? `last ${ago(made.ageSeconds)}, ${size(made.sizeBytes)}, by ${made.node}` : "";
  if (made.scheduled === false) return ["Scheduled backups", "off", "fair", last];
  if (made.failure) return ["Scheduled backups", "failing", "bad", last];
  if (!last) return ["Scheduled backups", "none yet", "", made.scheduled ? "the schedule is on" : ""];
  return ["Scheduled backups", made.everySeconds ? "every " + span(1000 * made.everySeconds) : "on", "", last];
}

function manualBackup(manual) {
  return manual ? [["Last manual backup", ago(manual.ageSeconds), "", `created by ${manual.node} for a client, which stores the file`]] : [];
}

function continuousBackup(shipped) {
  if (!shipped) return [["Continuous backup", "off"]];
  const pending = Number(shipped.pendingSeconds);
  const [state, colour] = shipped.failure ? ["failing", "bad"]
    : !shipped.earliest ? ["starting", "fair"]
    : pending > PENDING_SECONDS_MAX ? [span(1000 * pending) + " behind", "fair"]
    : [was("up to date"), ""];
  return [
    ["Continuous backup", state, colour, "to " + shipped.target + (shipped.node ? ", by " + shipped.node : "")],
    ["Earliest restorable time", shipped.earliest ? utc(shipped.earliest) : "none yet"],
    shipped.earliest && shipped.latest
      ? ["Latest restorable time", utc(shipped.latest), colour, "revision " + count(shipped.revision)]
      : ["Latest restorable time", "none yet"],
    ...(shipped.drill
      ? [["Last proven by a drill", shipped.drill.proven ? utc(shipped.drill.proven) : "never", shipped.drill.failure ? "bad" : ""]]
      : []),
  ];
}

function showVerdict(status) {
  const stopped = status.degraded && !status.leader || status.quorum.healthy < status.quorum.needed;
  if (stopped) say("Writes unavailable", "bad", "✖");
  else if (status.degraded) say("Degraded", "fair", "⚠");
  else if (status.warnings.some(warning => BACKUP_WARNING.test(warning.code))) say("Backups at risk", "bad", "⚠");
  else if (status.warnings.length) say("Healthy, with " + plural(status.warnings.length, "warning"), "fair");
  else say("Healthy", "good");
  advise(status.degraded, stopped ? "bad" : "fair", status.steps);
}

function showStatus(status) {
  const id = status.clusterId;
  show(at("cluster"), [id.slice(0, 4) + "-" + id.slice(4, 8)]);
  show(at("warnings"), status.warnings.map(warning => message("li", "", warning.text, warning.steps)));
  pairs(at("facts"), [
    ["Fault tolerance", plural(status.faultTolerance, "node"), status.ha ? "" : "fair", "of " + status.members.length],
    ["Revision", count(status.revision)],
    ["Database", size(status.dbSizeBytes), "", "of " + size(status.quotaBytes)],
  ]);
  pairs(at("backups"), [...continuousBackup(status.continuousBackup), scheduledBackups(status.backup), ...manualBackup(status.backup?.manual)]);
  const mixed = new Set(status.members.map(one => one.version).filter(Boolean)).size > 1;
  show(at("members"), status.members.map(one => member(one, mixed, status.steps)));
  showDatabases(status.databases || [], status.sqlRoom);
}

/** Lists all databases, the unhealthy ones first, because the list scrolls. */
function showDatabases(databases, room) {
  at("databases").hidden = !databases.length;
  const bytes = room ? room.usedBytes : databases.reduce((sum, one) => sum + Number(one.sizeBytes), 0);
  show(at("databases-total"), [`${plural(databases.length, "database")}, ${size(bytes)}${room ? " of " + size(room.quotaBytes) : ""}`]);
  pairs(at("databases-list"), [...databases].sort((one, other) => (one.state === "healthy") - (other.state === "healthy"))
    .map(one => [one.name, size(one.sizeBytes), one.state === "healthy" ? "" : "fair",
      one.message || (one.lagEntries === "0" ? "" : one.lagEntries + " entries behind")]));
}

function showActivity(activity) {
  if (activity.started !== seen.started) { // the node has restarted, or is another node
    if (activity.node !== seen.node) [events, samples] = [[], []];
    const { node, dataDirectory, started } = activity;
    seen = { node, dataDirectory, started, step: 0, begin: Date.now() - activity.step * activity.stepMillis };
  }
  const known = seen.step; // number of the newest sample received; a concurrent request may already have advanced it
  const isNew = one => one.number > known;
  seen.step = Math.max(known, activity.step);
  for (const sample of activity.samples.filter(isNew)) {
    samples.push({ ...sample, time: seen.begin + sample.number * activity.stepMillis, step: activity.stepMillis });
  }
  samples = samples.filter(sample => sample.time > Date.now() - KEPT_MILLIS);
  const news = activity.events.filter(isNew);
  if (news.length) {
    events = [...news.reverse(), ...events].slice(0, EVENTS_SHOWN);
    show(at("events"), events.map(event => {
      const item = element("li");
      const time = element("time", "", utc(event.at));
      time.dateTime = event.at;
      const colour = { lost: "bad", trouble: "bad", back: "good", mended: "good" }[event.kind] || "";
      item.append(time, message("span", colour, event.text, newest?.status.warnings.flatMap(warning => warning.steps ?? [])));
      return item;
    }));
  }
}

/** Shows the newest data. After a failed request, says how old that data is. */
function showAll(failure) {
  stale = Boolean(failure);
  document.body.classList.toggle("stale", stale);
  charts.forEach(chart => chart.show(samples, stale));
  at("age").hidden = !(stale && newest);
  if (newest) {
    showStatus(newest.status);
    show(at("age"), !stale ? [] : [`The data below is ${span(Date.now() - newest.time)} old: ${seen.node} last reported it at ${utc(newest.time - newest.time % 1000)}.`]);
    show(at("seen"), [`Reported by ${seen.node} at ${clock(newest.time)}. Reads, latency and watches cover only that node's clients.`]);
  }
  if (failure) {
    say("No response", "bad", "✖");
    const text = failure.told ? failure.message : "The server at this address is not responding";
    advise(text.replace(/\.?$/, ".") + " This page retries automatically.", "bad", failure.steps);
  } else if (newest) {
    showVerdict(newest.status);
  }
}

// ---- polling

async function ask(path) {
  const key = location.hash.slice(1); // the access key in the URL that node-agent ui prints; otherwise empty
  const reply = await fetch(path, { headers: key ? { Authorization: "Bearer " + key } : {}, signal: AbortSignal.timeout(10_000) });
  const answer = await reply.json();
  if (!reply.ok) throw Object.assign(new Error([answer.message, answer.hint].filter(Boolean).join(" ")), { told: true, steps: answer.steps });
  return answer;
}

/** A failure affects only this section, since a node of an older release has no such tables. */
async function showTop() {
  try {
    show(at("top"), topTables(await ask("/v1/top"), size));
  } catch (failure) {
    show(at("top"), [element("p", "fair", failure.told ? failure.message : "No response.")]);
  }
}

let round = 0;
let waiting;

async function refresh() {
  clearTimeout(waiting);
  try {
    let activity = await ask("/v1/activity?after=" + seen.step);
    if (activity.started !== seen.started && seen.step) activity = await ask("/v1/activity?after=0");
    showActivity(activity);
    const isStatusDue = round++ % STATUS_EVERY === 0 || document.hidden;
    if (isStatusDue) newest = { status: await ask("/v1/status"), time: Date.now() };
    else await showTop();
    if (isStatusDue || !stale) showAll(null);
  } catch (failure) {
    round = 0;
    showAll(failure);
  }
  clearTimeout(waiting); // a concurrent refresh may have set another timer
  waiting = setTimeout(refresh, document.hidden ? HIDDEN_PAUSE_MILLIS : PAUSE_MILLIS);
}

document.addEventListener("visibilitychange", () => {
  round = 0;
  refresh();
});
window.addEventListener("hashchange", refresh);
refresh();
