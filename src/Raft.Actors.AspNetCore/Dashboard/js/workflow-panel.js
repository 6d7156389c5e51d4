// One workflow: its status, the orders for it, and the timeline of its steps.
import { addressOf } from "./address.js";
import { get } from "./api.js";
import { button, make, renew, tableOf } from "./dom.js";
import { dateAndTime, durationOf } from "./time.js";
import { mayChange, orders, pathOfWorkflow, send } from "./workflow-orders.js";

const pause = 3000;
/** Of a longer history, the earlier steps that have ended are shown on request. */
const maxSteps = 200;

export class WorkflowPanel {
  element = make("div", { id: "workflow", className: "actor" });
  /** The kinds that are workflows, for the links. */
  kinds = new Set();
  #order;
  #onStatus;
  #shown = null;
  #asked = 0;

  /** Calls `order` with the action of a button, and `onStatus` when the workflow has got another status. */
  constructor(order, onStatus) {
    [this.#order, this.#onStatus] = [order, onStatus];
  }

  /** Shows a workflow, or none without an id, and scrolls to it unless it begins in the upper half of the window. */
  async open(kind, id) {
    this.#shown = id ? { kind, id, found: null, isWhole: false } : null;
    this.element.replaceChildren(line(id ? "Reading …" : "Select a workflow to see its steps.", "empty"));
    await this.refresh();
    const { top } = this.element.getBoundingClientRect();
    if (id && (top < 0 || top > innerHeight / 2)) this.element.scrollIntoView({ block: "nearest" });
  }

  shows(kind, id) {
    return this.#shown?.kind === kind && this.#shown.id === id;
  }

  /** Reads a workflow again until it has ended. Returns the next pause, which grows with the history. */
  async follow() {
    if (!this.#shown?.found?.workflow.endedAt) await this.refresh();
    return Math.max(pause, 10 * (this.#shown?.found?.steps.length ?? 0));
  }

  /** Reads it as this process has it: also without a leader, and without waking an idle group. */
  async refresh() {
    const [shown, asked] = [this.#shown, ++this.#asked];
    if (shown === null) return;
    const read = async () => get(pathOfWorkflow(shown.kind, "timeline", { id: shown.id, consistency: "stale" }));
    const { found = null, problem } = await read().then(answer => ({ found: answer }), e => ({ problem: e.message }));
    if (asked !== this.#asked) return;
    if (found && shown.found && found.workflow.status !== shown.found.workflow.status) this.#onStatus();
    shown.found = found;
    this.#draw(problem);
  }

  #draw(problem) {
    const { kind, id, found } = this.#shown;
    const parts = found ? this.#partsOf(found) : [line(problem, "problem")];
    renew(this.element, [make("h3", { textContent: `${kind} ${id}` }), ...parts]);
  }

  #partsOf(found) {
    const { workflow: { kind, id, status, reason, startedAt, endedAt }, cancelled, unreadSignals } = found;
    const isPaused = status === "paused";
    const offered = mayChange && !endedAt ? orders.filter(order => order.isFor(found)) : [];
    return [
      make("p", { id: "workflow-state", className: isPaused ? "problem" : "", textContent: `It is ${status}. ${reason ?? ""}` }),
      line(isPaused && cancelled ? "It is cancelled, and goes on only when it is resumed or the cancellation is forced." : ""),
      make("div", { className: "buttons" }, ...offered.map(order => button(
        `${order.label} …`, () => this.#order(() => send(order, kind, id)), { className: order.destroys ? "danger" : "" }))),
      make("dl", { className: "workflow-facts" },
        ...fact("Started", dateAndTime(startedAt)),
        ...fact("Continued", found.continuedAt && `${dateAndTime(found.continuedAt)}, without its earlier steps`),
        ...fact("Ended", endedAt && dateAndTime(endedAt)),
        ...fact("Version", String(found.version)),
        ...fact("Parent", found.parent && this.#linkTo(found.parent)),
        ...fact("Input", code(found.input)),
        ...fact("Result", found.result && code(found.result)),
        ...unreadSignals.flatMap(({ name, text }) => fact("Unread signal", code(`${name} ${text}`)))),
      make("h4", { textContent: "Timeline" }),
      ...this.#timelineOf(found),
      make("p", { className: "aside" }, make("a", { href: addressOf("actors", kind, id), textContent: "Show it as an actor" })),
    ];
  }

  #timelineOf({ steps, events }) {
    const first = this.#shown.isWhole ? 0 : Math.max(0, steps.length - maxSteps);
    const eventsAfter = Map.groupBy(events, ({ afterStep }) => afterStep);
    const rowsAfter = number => (number >= first ? eventsAfter.get(number) ?? [] : []).map(rowOfEvent);
    const { element, rows } = tableOf("workflow-steps", "Timeline", ["#No.", "What", "Status", "When"]);
    const isShown = ({ number, endedAt }) => number > first || !endedAt;
    rows.append(...rowsAfter(0));
    for (const step of steps) rows.append(...(isShown(step) ? [this.#rowOf(step)] : []), ...rowsAfter(step.number));
    const showAll = () => {
      this.#shown.isWhole = true;
      this.#draw();
    };
    const all = first > 0 ? button(`Show all ${steps.length.toLocaleString("en")} steps`, showAll) : null;
    return [make("div", { className: "buttons" }, all), element];
  }

  #rowOf(step) {
    const { number, type, name, actor, undo, status, beganAt, failures, result, refusal } = step;
    const what = { function: `step ${name}`, call: `call ${name} of `, signal: `receive ${name}`, child: "child " }[type] ?? type;
    return make("tr", { className: ["failed", "retrying"].includes(status) ? "is-trouble" : "" },
      make("td", { className: "number", textContent: number }),
      make("td", { className: "error" },
        make("div", {}, make("span", { textContent: `${undo ? "undo: " : ""}${what}` }), actor && this.#linkTo(actor)),
        ...[step.arguments, result].filter(Boolean).map(text => make("div", {}, code(text))),
        ...failures.map(({ error, count, lastAt }) =>
          aside(`${count === 1 ? "Failed" : `Failed ${count} times, last`} at ${dateAndTime(lastAt)}: ${error}`)),
        refusal === null ? null : aside(refusal)),
      make("td", {}, make("div", { textContent: status }), aside(progressOf(step))),
      make("td", { textContent: dateAndTime(beganAt) }));
  }

  #linkTo(key) {
    const [kind, ...name] = key.split("/");
    const href = addressOf(this.kinds.has(kind) ? "workflows" : "actors", kind, name.join("/"));
    return make("a", { href, textContent: `${kind} ${name.join("/")}` });
  }
}

const line = (textContent, className = "") => make("p", { className, textContent });
const aside = textContent => make("div", { className: "aside", textContent });
const code = textContent => make("code", { textContent });
const fact = (textContent, value) => (value ? [make("dt", { textContent }), make("dd", {}, value)] : []);

const progressOf = ({ status, beganAt, endedAt, due, attempts, failures }) => [
  ...(endedAt ? [`after ${durationOf(new Date(endedAt) - new Date(beganAt))}`] : []),
  ...(due ? [`${status === "retrying" ? "at" : "until"} ${dateAndTime(due)}`] : []),
  ...(attempts > 1 || failures.length > 0 ? [`${attempts} ${attempts === 1 ? "attempt" : "attempts"}`] : []),
].join(", ");

const rowOfEvent = ({ type, at, name, text }) => make("tr", { className: "aside" },
  make("td"),
  make("td", { className: "error", colSpan: 2, textContent: `${type}${name ? ` ${name}` : ""}${text ? `: ${text}` : ""}` }),
  make("td", { textContent: dateAndTime(at) }));
