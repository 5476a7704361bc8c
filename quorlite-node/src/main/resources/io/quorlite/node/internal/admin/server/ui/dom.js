// Builds and updates the page's elements. Names and messages are untrusted, so they are never inserted as HTML.

export function element(name, className, text) {
  const made = document.createElement(name);
  if (className) made.className = className;
  if (text !== undefined) made.textContent = text;
  return made;
}

/** Writes a time as the commands do (RecoveryTime). It must keep the milliseconds, or restore --to-time selects another state. */
export const utc = time => new Date(time).toISOString().replace("T", " ").replace(/(\.000)?Z/, " UTC");

// ---- updates that keep the selected text

const postponed = new Map(); // the newest children of each part that is paused

function isInUse(part) {
  const selection = getSelection();
  return part.matches(":active") || !selection.isCollapsed && selection.containsNode(part, true);
}

/**
 * Replaces the children of a part of the page. While the user selects text in the part, the whole part is paused,
 * so that a time never stands beside the revision of another time.
 */
export function show(part, children) {
  const nodes = children.map(child => typeof child === "string" ? new Text(child) : child);
  const same = nodes.length === part.childNodes.length && nodes.every((node, i) => node.isEqualNode(part.childNodes[i]));
  postponed.delete(part);
  if (!same && part.hasChildNodes() && isInUse(part)) postponed.set(part, nodes);
  else if (!same) part.replaceChildren(...nodes);
  document.getElementById("paused").hidden = !postponed.size || getSelection().isCollapsed;
}

document.addEventListener("selectionchange", () => [...postponed].forEach(([part, nodes]) => show(part, nodes)));

// ---- suggested commands

const quoted = word => /^[\p{L}\p{N}._/:@%+,=~[\]-]+$/u.test(word) ? word : "'" + word.replaceAll("'", "'\\''") + "'";
const directoryOption = directory => directory ? ` --data-dir ${quoted(directory)}` : "";
const hostMark = host => host ? `[on ${host}] ` : "";
const words = step => " " + step.command + (step.arguments ? " " + step.arguments : "") + directoryOption(step.dataDirectory);

/** Returns a step as the text of a message shows it. */
const shown = step => hostMark(step.host) + "node-agent" + words(step);

/**
 * Splits a message into text and the commands of its steps. The browser may run on any host, so a command for the
 * reporting node gets that node's name and data directory.
 */
export function withCommands(message, steps, reporter) {
  const [step, ...rest] = [...steps ?? []].sort((a, b) => shown(b).length - shown(a).length);
  if (!step) return message ? [message] : [];
  const local = reporter.dataDirectory && !step.host && !step.dataDirectory && step.command !== "help";
  const command = () => [
    hostMark(local ? reporter.node : step.host),
    element("code", "", "node-agent" + (local ? directoryOption(reporter.dataDirectory) : "") + words(step))];
  return message.split(shown(step))
    .flatMap((text, index) => [...index ? command() : [], ...withCommands(text, rest, reporter)])
    .filter(Boolean);
}
