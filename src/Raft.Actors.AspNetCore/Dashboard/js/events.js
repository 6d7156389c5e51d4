// The list of events, newest first.
import { byId, make } from "./dom.js";
import { dateAndTime } from "./time.js";

const kept = 200;

export class Events {
  #list = byId("event-list");
  #newest = "";

  /** Adds past events; after a reconnect only the new ones. */
  takeAll(events) {
    events.filter(event => event.at > this.#newest).forEach(event => this.take(event));
    // Only now: past events are not news for a screen reader.
    requestAnimationFrame(() => this.#list.setAttribute("aria-live", "polite"));
  }

  take(event) {
    const time = make("time", { dateTime: event.at, textContent: dateAndTime(event.at, { isExact: true }) });
    const item = make("li", { className: `event ${lookOf(event)}` }, time, make("span", { textContent: event.text }));
    this.#list.prepend(item);
    this.#newest = event.at;
    while (this.#list.children.length > kept) this.#list.lastElementChild.remove();
    byId("no-events").hidden = true;
  }
}

function lookOf({ kind, role }) {
  if (kind === "role") return `is-${role}`;
  if (kind === "election") return "is-candidate";
  return ["unreachable", "halted"].includes(kind) ? "is-trouble" : "is-other";
}
