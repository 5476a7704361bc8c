// Polls the node every two seconds and shows its state. Names and messages are untrusted, so they are never inserted as HTML.

import { Chart, clock, element } from "/ui/charts.js";
import { topTables } from "/ui/top.js";

const PAUSE_MILLIS = 2000;
const STATUS_EVERY = 2; // fetch the status and the top tables in turns, because the node must query all other members for each
const KEPT_MILLIS = 600_000;
const EVENTS_SHOWN = 30;
const DATABASES_SHOWN = 12;
const PENDING_SECONDS_MAX = 15; // the longest upload interval, and time for the upload

const at = id => document.getElementById(id);
const charts = [
  new Chart(at("charts"), "Writes", "per second", [{ of: sample => sample.writes }]),
  new Chart(at("charts"), "Reads", "per second", [{ of: sample => sample.reads }]),
  new Chart(at("charts"), "Latency", "ms", [
    { name: "write", of: sample => sample.writeMillis },
    { name: "read", of: sample => sample.readMillis }]),
  new Chart(at("charts"), "Watches", "events per second", [{ of: sample => sample.events }], sample => sample.watches + " open"),
];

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
const utc = time => new Date(time).toISOString().slice(0, 19).replace("T", " ") + " UTC";

// ---- the parts of the page

function pairs(list, entries) {
  list.replaceChildren(...entries.flatMap(([name, value, className, more]) => {
    const term = element("dt", "", name);
    const told = element("dd", className, value);
    if (more) told.append(" ", element("small", "", more));
    const pair = element("div");
    pair.append(term, told);
    return list.id ? [pair] : [term, told];
  }));
}

function say(text, className) {
  const verdict = at("verdict");
  if (verdict.textContent !== text) verdict.textContent = text; // otherwise a screen reader announces it again
  verdict.className = className;
}

function advise(text, className) {
  at("advice").hidden = !text;
  at("advice").textContent = text ? text[0].toUpperCase() + text.slice(1) : "";
  at("advice").className = className;
}

function member(one, mixed) {
  const item = element("li", one.state);
  const colour = { healthy: "good", down: "bad" }[one.state] || "fair";
  const head = element("div", "head");
  const role = (one.leader ? "leader" : one.role) + (one.leaderPreference === "arbiter" ? ", arbiter" : "");
  head.append(element("h3", "", one.name), element("span", one.leader ? "leads" : "", role + (one.draining ? ", draining" : "")),
    element("span", "state " + colour, one.state + (one.downMillis ? " " + span(Number(one.downMillis)) : "")));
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
  if (one.state !== "healthy") item.append(element("p", "message", one.message));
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

function lastBackup(made) {
  if (!made?.lastSuccess) return ["Last scheduled backup", made?.failure ? "failed" : "none yet", made?.failure ? "bad" : ""];
  return ["Last scheduled backup", span(1000 * made.ageSeconds) + " ago", made.failure ? "bad" : "", `${size(made.sizeBytes)}, by ${made.node}`];
}

function continuousBackup(shipped) {
  if (!shipped) return [["Continuous backup", "off"]];
  const pending = Number(shipped.pendingSeconds);
  const [state, colour] = shipped.failure ? ["failing", "bad"]
    : !shipped.earliest ? ["starting", "fair"]
    : pending > PENDING_SECONDS_MAX ? [span(1000 * pending) + " behind", "fair"]
    : ["up to date", ""];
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

function showStatus(status) {
  const id = status.clusterId;
  at("cluster").textContent = id.slice(0, 4) + "-" + id.slice(4, 8);
  document.title = (status.degraded ? "⚠ " : "") + "Quorlite " + at("cluster").textContent;
  const stopped = status.degraded && !status.leader || status.quorum.healthy < status.quorum.needed;
  say(stopped ? "Writes unavailable" : status.degraded ? "Degraded" : "Healthy",
    stopped ? "bad" : status.degraded ? "fair" : "good");
  advise(status.degraded, stopped ? "bad" : "fair");
  at("warnings").replaceChildren(...status.warnings.map(warning => element("li", "", warning.text)));
  pairs(at("facts"), [
    ["Fault tolerance", plural(status.faultTolerance, "node"), status.ha ? "" : "fair", "of " + status.members.length],
    ["Revision", count(status.revision)],
    ["Database", size(status.dbSizeBytes), "", "of " + size(status.quotaBytes)],
  ]);
  pairs(at("backups"), [lastBackup(status.backup), ...continuousBackup(status.continuousBackup)]);
  const mixed = new Set(status.members.map(one => one.version).filter(Boolean)).size > 1;
  at("members").replaceChildren(...status.members.map(one => member(one, mixed)));
  showDatabases(status.databases || [], status.sqlRoom);
}

/** Lists unhealthy databases first, because there may be a thousand and only some are shown. */
function showDatabases(databases, room) {
  at("databases").hidden = !databases.length;
  const shown = [...databases].sort((one, other) => (one.state === "healthy") - (other.state === "healthy")).slice(0, DATABASES_SHOWN);
  pairs(at("databases-list"), [
    ...shown.map(one => [one.name, size(one.sizeBytes), one.state === "healthy" ? "" : "fair",
      one.message || (one.lagEntries === "0" ? "" : one.lagEntries + " entries behind")]),
    ...databases.length > shown.length ? [["…", databases.length + " in total"]] : [],
    ...room ? [["Total size", size(room.usedBytes), "", "of " + size(room.quotaBytes)]] : [],
  ]);
}

let samples = [];
let events = [];
let seen = { node: "", started: "", step: 0, begin: 0 };

function showActivity(activity) {
  if (activity.started !== seen.started) { // the node has restarted, or is another node
    if (activity.node !== seen.node) [events, samples] = [[], []];
    seen = { node: activity.node, started: activity.started, step: 0, begin: Date.now() - activity.step * activity.stepMillis };
  }
  const known = seen.step; // number of the newest sample received; a concurrent request may already have advanced it
  const isNew = one => one.number > known;
  seen.step = Math.max(known, activity.step);
  for (const sample of activity.samples.filter(isNew)) {
    samples.push({ ...sample, time: seen.begin + sample.number * activity.stepMillis, step: activity.stepMillis });
  }
  samples = samples.filter(sample => sample.time > Date.now() - KEPT_MILLIS);
  charts.forEach(chart => chart.show(samples));
  const news = activity.events.filter(isNew);
  if (news.length) {
    events = [...news.reverse(), ...events].slice(0, EVENTS_SHOWN);
    at("events").replaceChildren(...events.map(event => {
      const item = element("li");
      const time = element("time", "", clock(event.at));
      time.dateTime = event.at;
      const colour = { lost: "bad", trouble: "bad", back: "good", mended: "good" }[event.kind] || "";
      item.append(time, element("span", colour, event.text));
      return item;
    }));
  }
  at("seen").textContent = `Reported by ${activity.node} at ${clock(Date.now())}. Reads, latency and watches cover only that node's clients.`;
}

// ---- polling

async function ask(path) {
  const key = location.hash.slice(1); // the access key in the URL that node-agent ui prints; otherwise empty
  const reply = await fetch(path, { headers: key ? { Authorization: "Bearer " + key } : {}, signal: AbortSignal.timeout(10_000) });
  const answer = await reply.json();
  if (!reply.ok) throw Object.assign(new Error([answer.message, answer.hint].filter(Boolean).join(" ")), { told: true });
  return answer;
}

/** A failure affects only this section, since a node of an older release has no such tables. */
async function showTop() {
  try {
    at("top").replaceChildren(...topTables(await ask("/v1/top"), size));
  } catch (failure) {
    at("top").replaceChildren(element("p", "fair", failure.told ? failure.message : "No response."));
  }
}

let round = 0;
let waiting;

async function refresh() {
  clearTimeout(waiting);
  if (document.hidden) return;
  try {
    let activity = await ask("/v1/activity?after=" + seen.step);
    if (activity.started !== seen.started && seen.step) activity = await ask("/v1/activity?after=0");
    showActivity(activity);
    if (round++ % STATUS_EVERY === 0) showStatus(await ask("/v1/status"));
    else await showTop();
    document.body.classList.remove("stale");
  } catch (failure) {
    round = 0;
    document.body.classList.add("stale");
    say("No response", "bad");
    advise((failure.told ? failure.message : "The server at this address is not responding.") + " This page retries automatically.", "bad");
  }
  waiting = setTimeout(refresh, PAUSE_MILLIS);
}

document.addEventListener("visibilitychange", refresh);
window.addEventListener("hashchange", refresh);
refresh();
