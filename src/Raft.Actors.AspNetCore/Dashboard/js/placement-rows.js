// The tables of the placement. A cell has either text or elements, always the same, so that renew can keep the focus.
import { make } from "./dom.js";

/** The state of a process that is drained does not tell whether it still runs, but only one that answers has figures. */
export const isUp = ({ memoryBytes }) => memoryBytes > 0;

/** Returns a style, and the state in words. */
function conditionOf(process) {
  const { state, whyFull } = process;
  if (isUp(process)) return [state === "draining" || whyFull ? "waiting" : "well", state];
  return state === "drained" ? ["waiting", "drained, stopped"] : ["trouble", state === "draining" ? "draining, silent" : state];
}

/** Returns the subject and verb of a sentence: "No move is", "2 moves are". */
export const counted = (count, thing) =>
  (count > 1 ? `${count.toLocaleString("en")} ${thing}s are` : `${count || "No"} ${thing} is`);

const text = (textContent, className = "") => make("td", { className, textContent });
const number = value => text(value.toLocaleString("en"), "number");

/** Rounds as the command line does. */
function roughSizeOf(bytes) {
  const units = ["bytes", "KiB", "MiB", "GiB"];
  let unit = 0;
  while (unit < units.length - 1 && bytes >= 10 * 1024 ** (unit + 1)) unit += 1;
  return `${Math.round(bytes / 1024 ** unit).toLocaleString("en")} ${units[unit]}`;
}

export function processRow(process, mayDrain) {
  const { nodeId, state, whyFull } = process;
  const [look, word] = conditionOf(process);
  const figures = [
    roughSizeOf(process.stateBytes), process.writesPerSecond, roughSizeOf(process.memoryBytes),
    `${Math.round(process.busyProcessors * 100)}%`];
  const [action, textContent, label] = state.startsWith("drain")
    ? ["undo", "Undo …", `Undo the drain of ${nodeId} …`]
    : ["drain", "Drain …", `Drain ${nodeId} …`];
  const button = make("button", { type: "button", textContent, "aria-label": label, "data-action": action, "data-node": nodeId });
  return make("tr", { className: `is-${look}`, "data-process": nodeId },
    make("th", { scope: "row", textContent: nodeId }),
    make("td", {},
      make("span", { className: "role", textContent: word }),
      make("p", { className: "reason", textContent: whyFull ? `Gets no more replicas: ${whyFull}.` : "" })),
    text(process.zone, "free"),
    text(process.machine, "free"),
    number(process.replicas),
    number(process.leaderships),
    ...figures.map(figure => number(isUp(process) ? figure : "–")),
    mayDrain ? make("td", {}, button) : null);
}

export const moveRow = ({ group, from, to, reason, caughtUpPercent }, isUnderWay) => make("tr", {},
  make("th", { scope: "row", textContent: group }),
  text(from ?? "–"),
  text(to ?? "–"),
  text(reason),
  isUnderWay ? number(caughtUpPercent === null ? "–" : `${caughtUpPercent}%`) : null);

/** Returns what is wrong with a group; empty if nothing is. */
export const troubleOf = ({ leaderId, voters, replicas, problems }) => [
  leaderId ? null : "It has no leader.",
  voters.length === replicas ? null : `It has ${voters.length} of ${replicas} replicas.`,
  ...problems,
].filter(Boolean).join(" ");

export function groupRow(group, link, isMoving) {
  const { leaderId, voters } = group;
  const trouble = troubleOf(group);
  return make("tr", {},
    make("th", { scope: "row" }, link),
    text(leaderId ?? "none"),
    text(voters.join(", "), "voters"),
    number(leaderId ? roughSizeOf(group.stateBytes) : "–"),
    number(leaderId ? group.writesPerSecond : "–"),
    text(trouble || (isMoving ? "moving" : "ok"), trouble ? "problem" : ""));
}
