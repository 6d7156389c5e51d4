// The replicated actors of a service: their kinds, the busiest ones, and a search. The answers come from all processes.
import { ActorPanel } from "./actor-panel.js";
import { get } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, mark, refill, say } from "./dom.js";
import { FailedMessages } from "./failed-messages.js";

const pause = 3000;
const page = 50;

export class Actors {
  #panel = new ActorPanel();
  #failed = new FailedMessages();
  #found = [];
  #next = null;
  #asked = 0;

  /** Shows the actors from now on, while the page is visible. */
  async start() {
    byId("find-actor").addEventListener("submit", event => event.preventDefault());
    byId("actor-kind").addEventListener("change", () => this.#find());
    byId("actor-prefix").addEventListener("input", () => this.#find());
    byId("more-actors").addEventListener("click", () => this.#more());
    byId("kinds-about").after(this.#failed.element);
    byId("actors").hidden = false;
    while (true) {
      if (!document.hidden) await this.#refresh();
      await new Promise(resolve => { setTimeout(resolve, pause); });
    }
  }

  async #refresh() {
    let overview;
    try {
      overview = await get("kinds");
      this.#draw(overview);
    } catch (e) {
      say(byId("kinds-about"), e.message);
      return;
    }
    await Promise.all([this.#find(), this.#panel.refresh(), this.#failed.take(overview)]);
  }

  #draw({ kinds, busiest, processes, silentGroups }) {
    refill(byId("kinds"), kinds.map(rowOf));
    const missing = silentGroups ? `Not counted, because no replica responds: ${silentGroups.join(", ")}. ` : "";
    say(byId("kinds-about"),
      `${missing}Latencies are median and 99th percentile. Calls since the start of ${processes.join(", ")}.`);
    refill(byId("actor-kind"), kinds.map(({ kind }) => make("option", { textContent: kind })));
    byId("no-busiest").hidden = busiest.length > 0;
    this.#list(byId("busiest"), busiest.map(({ kind, name, group, commandsPerMinute }) =>
      ({ kind, name, about: `${commandsPerMinute.toLocaleString("en")} commands, ${group}` })));
  }

  /** Reads as many actors as are shown. Of several concurrent requests only the newest counts. */
  #find() {
    return this.#ask([], Math.min(Math.max(page, this.#found.length), 1000));
  }

  #more() {
    return this.#ask(this.#found, page, { after: this.#next });
  }

  async #ask(before, limit, from = {}) {
    const asked = ++this.#asked;
    const kind = byId("actor-kind").value;
    const prefix = byId("actor-prefix").value;
    if (!kind) return;
    let silent;
    try {
      const query = new URLSearchParams({ prefix, limit, partial: true, ...from });
      const answer = await get(`kinds/${encodeURIComponent(kind)}?${query}`);
      if (asked !== this.#asked) return;
      this.#found = [...before, ...answer.actors];
      this.#next = answer.next;
      silent = answer.silentGroups;
      say(byId("no-actors"), silent ? `The list is incomplete: there is no response from ${silent.join(", ")}.`
        : prefix ? `No ${kind} has a name that starts with “${prefix}”.` : `There is no ${kind} yet.`);
    } catch (e) {
      say(byId("no-actors"), e.message);
    }
    byId("no-actors").hidden = this.#found.length > 0 && !silent;
    byId("more-actors").hidden = this.#next === null;
    this.#list(byId("actor-list"), this.#found.map(({ name, group, bytes }) =>
      ({ kind, name, about: `${sizeOf(bytes)}, ${group}` })));
  }

  #open({ kind, name }) {
    this.#panel.open(kind, name);
    for (const button of document.querySelectorAll("#actors .keys button"))
      mark(button, "aria-pressed", this.#panel.shows(button.dataset.kind, button.dataset.name));
  }

  #list(list, actors) {
    const focused = list.contains(document.activeElement) ? document.activeElement.dataset.name : null;
    refill(list, actors.map(({ kind, name, about }) => make("li", {},
      make("button", { type: "button", "data-kind": kind, "data-name": name, "aria-pressed": this.#panel.shows(kind, name) },
        make("span", { className: "key-name", textContent: list.id === "busiest" ? `${kind} ${name}` : name }),
        make("span", { className: "aside", textContent: about })))));
    for (const button of list.querySelectorAll("button")) {
      button.onclick = () => this.#open(button.dataset);
      if (button.dataset.name === focused) button.focus({ preventScroll: true });
    }
  }
}

function rowOf({ kind, actors, bytes, commandsPerMinute, commands, queries }) {
  const number = text => make("td", { className: "number", textContent: text.toLocaleString("en") });
  return make("tr", {},
    make("th", { scope: "row", textContent: kind }),
    number(actors),
    number(sizeOf(bytes)),
    number(commandsPerMinute),
    number(latencyOf(commands)),
    number(latencyOf(queries)),
    number(commands.refused + queries.refused),
    number(commands.failed + queries.failed),
    number(commands.unanswered + queries.unanswered));
}

const latencyOf = ({ medianMs, percentile99Ms }) =>
  (medianMs === null ? "–" : `${medianMs.toLocaleString("en")} / ${percentile99Ms.toLocaleString("en")} ms`);
