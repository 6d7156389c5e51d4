// The kinds of replicated actors, and the busiest actors. The answers come from all processes.
import { showActors } from "./actor-links.js";
import { addressOf } from "./address.js";
import { get } from "./api.js";
import { sizeOf } from "./bytes.js";
import { Derived } from "./derived.js";
import { byId, make, renew, say, tableOf } from "./dom.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 3000;

export class Kinds {
  #onAnswer;
  #derived = new Derived();
  #table = tableOf("kinds", "Kinds of actors", [
    "Kind", "#Actors", "#Size", "#Commands per minute", "#Command latency", "#Query latency", "#Refused calls",
    "#Failed calls", "#Unanswered", "#Failed messages"]);

  /** Calls `onAnswer` with each answer, which other panels need, too. */
  constructor(onAnswer) {
    this.#onAnswer = onAnswer;
  }

  start() {
    byId("kinds-about").before(this.#table.element);
    this.#derived.start();
    byId("actor-kinds").hidden = false;
    poll(() => views.shows("actor-kinds") || views.shows("workflows"), () => this.#refresh(), pause);
  }

  async #refresh() {
    try {
      const answer = await get("kinds");
      this.#draw(answer);
      await this.#onAnswer(answer);
    } catch (e) {
      say(byId("kinds-about"), e.message);
    }
  }

  #draw({ kinds, busiest, processes, silentGroups }) {
    renew(this.#table.rows, kinds.map(rowOf));
    this.#derived.draw(kinds);
    const missing = silentGroups ? `Not counted, because no replica responds: ${silentGroups.join(", ")}. ` : "";
    say(byId("kinds-about"),
      `${missing}Latencies are median and 99th percentile. Calls since the start of ${processes.join(", ")}.`);
    byId("no-busiest").hidden = busiest.length > 0;
    showActors(byId("busiest"), busiest.map(({ kind, name, group, commandsPerMinute }) => ({
      kind,
      name,
      label: `${kind} ${name}`,
      about: `${commandsPerMinute.toLocaleString("en")} ${commandsPerMinute === 1 ? "command" : "commands"}, ${group}`,
    })));
  }
}

function rowOf({ kind, actors, bytes, commandsPerMinute, commands, queries, failedMessages = {} }) {
  const number = text => make("td", { className: "number", textContent: text.toLocaleString("en") });
  return make("tr", {},
    make("th", { scope: "row" }, make("a", { href: addressOf("actors", kind), textContent: kind })),
    number(actors),
    number(sizeOf(bytes)),
    number(commandsPerMinute),
    number(latencyOf(commands)),
    number(latencyOf(queries)),
    number(commands.refused + queries.refused),
    number(commands.failed + queries.failed),
    number(commands.unanswered + queries.unanswered),
    number(countsOf(failedMessages)));
}

const countsOf = failedMessages => Object.entries(failedMessages).filter(([, count]) => count > 0)
  .map(([status, count]) => `${count.toLocaleString("en")} ${status}`).join(", ") || "0";

const latencyOf = ({ medianMs, percentile99Ms }) =>
  (medianMs === null ? "–" : `${medianMs.toLocaleString("en")} / ${percentile99Ms.toLocaleString("en")} ms`);
