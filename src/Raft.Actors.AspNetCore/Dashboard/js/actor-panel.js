// One replicated actor: what it runs, its state, its failed messages, its reminders and its last commands.
import { addressOf } from "./address.js";
import { get, parseAsWritten, send } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, renew, tableOf } from "./dom.js";
import { chainOf, silence } from "./running.js";
import { dateAndTime, durationOf, latencyOf } from "./time.js";

const maxFailed = 20;
const senders = { caller: "a caller", actor: "an actor", reminder: "a reminder" };

export class ActorPanel {
  #panel = byId("actor");
  #shown = null;

  close() {
    this.#shown = null;
    const textContent = "Select an actor to see its state, its reminders and its last commands.";
    this.#panel.replaceChildren(make("p", { className: "empty", textContent }));
  }

  /** Shows an actor, and scrolls to it unless it begins in the upper half of the window. */
  async open(kind, name) {
    this.#shown = { kind, name };
    await this.refresh();
    const { top } = this.#panel.getBoundingClientRect();
    if (top < 0 || top > innerHeight / 2) this.#panel.scrollIntoView({ block: "nearest" });
  }

  shows(kind, name) {
    return this.#shown?.kind === kind && this.#shown.name === name;
  }

  /**
   * Reads the actor again, as this process has it: also without a leader, and without waking an idle group. An answer for another
   * actor than the selected one comes too late.
   */
  async refresh() {
    const asked = this.#shown;
    if (asked === null) return;
    let parts;
    try {
      const query = new URLSearchParams({ name: asked.name, consistency: "stale" });
      const text = await (await send("GET", `kinds/${encodeURIComponent(asked.kind)}/actor?${query}`)).text();
      const [actor, { state, readableState = state }] = [JSON.parse(text), parseAsWritten(text)];
      parts = partsOf(actor, JSON.stringify(readableState, null, 2), await failedOf(actor));
    } catch (e) {
      parts = [make("p", { className: "problem", textContent: e.message })];
    }
    if (asked !== this.#shown) return;
    renew(this.#panel, [make("h3", { textContent: `${asked.kind} ${asked.name}` }), ...parts]);
  }
}

/** The actor is still worth showing if its messages can't be read. */
async function failedOf({ kind, name, inboxMessages }) {
  if (inboxMessages === 0) return [];
  const query = new URLSearchParams({ kind, name, limit: maxFailed, consistency: "stale" });
  const count = `Messages in its inbox: ${inboxMessages.toLocaleString("en")}.`;
  try {
    const { messages, next } = await get(`messages?${query}`);
    const { element, rows } = tableOf("actor-failed", "Its failed messages", ["Message", "From", "Status", "Last error"]);
    rows.append(...messages.map(({ message, sender, reminder, status, error }) => make("tr", {},
      ...[message, reminder === null ? sender ?? "a caller" : `reminder ${reminder}`, status].map(text => cell(text)),
      cell(error, "error"))));
    const rest = next === null ? "" : ` The first ${messages.length} that have failed are shown.`;
    return [heading("Failed messages"), line(`${count}${rest}`, "problem"), element];
  } catch (e) {
    return [heading("Failed messages"), line(`${count} ${e.message}`, "problem")];
  }
}

function partsOf(actor, state, failed) {
  const { group, index, version, exists, bytes, stateBytes, commands, commandsSince, leaderAnswered, running } = actor;
  const size = exists ? sizeOf(bytes) : "no state";
  const known = commandsSince === 0
    ? "The node has handled no commands since its start."
    : `The node remembers the commands since index ${commandsSince.toLocaleString("en")}, `
      + "except timers' ticks that stored nothing.";
  return [
    line(`${size}, group ${group} at index ${index.toLocaleString("en")}, version ${version}`, "aside"),
    ...(actor.isWorkflow && exists ? [linkToSteps(actor)] : []),
    ...(leaderAnswered ? [] : [line(`What it runs is unknown: ${silence}`, "problem")]),
    ...(running ? [heading("Running now"), chainOf(running)] : []),
    ...(exists ? titled("State", make("pre", { textContent: stateBytes === null ? state : `Base64: ${stateBytes}` })) : []),
    ...failed,
    ...remindersOf(actor),
    ...(commands.length > 0 ? [heading("Last commands"), commandsOf(commands)] : []),
    line(known, "aside"),
  ];
}

const heading = textContent => make("h4", { textContent });
const line = (textContent, className = "") => make("p", { className, textContent });
const cell = (textContent, className = "") => make("td", { className, textContent });

const linkToSteps = ({ kind, name }) =>
  make("p", {}, make("a", { href: addressOf("workflows", kind, name), textContent: "Show the steps of this workflow" }));

const titled = (name, child) =>
  [heading(name), make("div", { className: "scroll", role: "region", "aria-label": name, tabIndex: 0 }, child)];

/** The date of a postponed reminder has passed, and says nothing any more. */
function remindersOf({ reminders, postponed = [] }) {
  const pending = reminders.filter(({ name }) => !postponed.some(({ reminder }) => reminder === name));
  const lines = [
    ...postponed.map(({ method, reminder, until, why }) =>
      line(`${reminder ?? `A message ${method}`} is postponed until ${dateAndTime(until)}. ${why}`, "problem")),
    ...pending.map(({ name, dueInSeconds, dueAt, periodSeconds }) =>
      line(`${name}${dueInSeconds === null ? "" : ` in ${timeOf(dueInSeconds)}`}`
        + (dueAt ? `, at ${dateAndTime(dueAt)}` : "")
        + (periodSeconds ? `, every ${durationOf(Math.round(periodSeconds * 1000))}` : ""))),
  ];
  return reminders.length > 0 ? [heading("Reminders"), ...lines] : lines;
}

function commandsOf(commands) {
  const { element, rows } = tableOf("actor-commands", "Last commands", ["Command", "From", "Outcome", "#Took", "#Ago"]);
  rows.append(...commands.map(({ message, sender, outcome, error, durationMs, ageSeconds, index }) =>
    make("tr", { className: outcome === "done" ? "" : "is-trouble", title: `Log index ${index}` },
      cell(message),
      cell(senders[sender] ?? sender),
      error === null ? cell(outcome) : cell(`${outcome}: ${error}`, "error"),
      cell(durationMs === null ? "–" : latencyOf(durationMs), "number"),
      cell(timeOf(ageSeconds), "number"))));
  return element;
}

const timeOf = seconds => (seconds < 1 ? "0 s" : durationOf(Math.round(seconds) * 1000));
