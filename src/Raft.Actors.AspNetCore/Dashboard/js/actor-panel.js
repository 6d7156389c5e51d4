// One replicated actor: its state, its reminders and its last commands.
import { parseAsWritten, send } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, renew } from "./dom.js";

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
      parts = partsOf(JSON.parse(text), JSON.stringify(parseAsWritten(text).state, null, 2));
    } catch (e) {
      parts = [make("p", { className: "problem", textContent: e.message })];
    }
    if (asked !== this.#shown) return;
    renew(this.#panel, [make("h3", { textContent: `${asked.kind} ${asked.name}` }), ...parts]);
  }
}

function partsOf(actor, state) {
  const { group, index, version, exists, bytes, stateBytes, reminders, commands, commandsSince, inboxMessages } = actor;
  const size = exists ? sizeOf(bytes) : inboxMessages > 0 ? "no state" : "deleted";
  const known = commandsSince === 0
    ? "The node has handled no commands since its start."
    : `The node remembers the commands since index ${commandsSince.toLocaleString("en")}.`;
  return [
    make("p", {
      className: "aside",
      textContent: `${size}, group ${group} at index ${index.toLocaleString("en")}, version ${version}`,
    }),
    ...(exists ? titled("State", make("pre", { textContent: stateBytes === null ? state : `Base64: ${stateBytes}` })) : []),
    ...(inboxMessages > 0
      ? [make("p", { className: "problem", textContent: `Messages in its inbox: ${inboxMessages.toLocaleString("en")}` })]
      : []),
    ...(reminders.length > 0 ? [make("h4", { textContent: "Reminders" })] : []),
    ...reminders.map(({ name, dueInSeconds, dueAt, periodSeconds }) => make("p", {
      textContent: `${name}${dueInSeconds === null ? "" : ` in ${timeOf(dueInSeconds)}`}`
        + (dueAt ? `, at ${new Date(dueAt).toLocaleString()}` : "")
        + (periodSeconds ? `, every ${timeOf(periodSeconds)}` : ""),
    })),
    ...(commands.length > 0 ? titled("Last commands", tableOf(commands)) : []),
    make("p", { className: "aside", textContent: known }),
  ];
}

const titled = (name, child) => [
  make("h4", { textContent: name }),
  make("div", { className: "scroll", role: "region", "aria-label": name, tabIndex: 0 }, child),
];

function tableOf(commands) {
  const head = ["Command", "From", "Outcome", "Ago"].map(textContent => make("th", { scope: "col", textContent }));
  const rows = commands.map(({ message, sender, outcome, ageSeconds, index }) =>
    make("tr", { className: outcome === "done" ? "" : "is-trouble", title: `Log index ${index}` },
      ...[message, senders[sender] ?? sender, outcome, timeOf(ageSeconds)].map(textContent => make("td", { textContent }))));
  return make("table", {}, make("thead", {}, make("tr", {}, ...head)), make("tbody", {}, ...rows));
}

function timeOf(seconds) {
  if (seconds < 120) return `${Math.max(0, Math.round(seconds))} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}
