// The commands that replicated actors are running, and what holds them up.
import { addressOf } from "./address.js";
import { get } from "./api.js";
import { byId, make, renew, say, tableOf } from "./dom.js";
import { poll } from "./poll.js";
import { durationOf } from "./time.js";
import { views } from "./views.js";

const pause = 3000;
const headings = ["Actor", "Command", "#Age", "Awaits", "#Calls behind"];

export class Running {
  #onWarnings;
  #table = tableOf("running-rows", "Running commands", [...headings, "Cause"]);
  #warnings = make("ul", { id: "running-warnings", className: "problem", hidden: true });
  #about = make("p", { id: "running-about", className: "aside" });

  /** Calls `onWarnings` with the sentences that a headline must not hide. */
  constructor(onWarnings) {
    this.#onWarnings = onWarnings;
  }

  start() {
    byId("running").append(this.#warnings, this.#table.element, this.#about);
    byId("running").hidden = false;
    poll(() => views.shows("running"), () => this.#refresh(), pause);
  }

  async #refresh() {
    try {
      const answer = await get("running");
      this.#draw(answer.commands, answer.warnings, aboutOf(answer));
    } catch (e) {
      this.#draw([], [], `What runs is unknown. ${e.message}`);
    }
  }

  #draw(commands, warnings, about) {
    renew(this.#table.rows, commands.map(command =>
      rowOf(command, make("td", {}, command.chain ? linkTo(command.chain.at(-1)) : ""))));
    this.#table.element.hidden = commands.length === 0;
    renew(this.#warnings, warnings.map(textContent => make("li", { textContent })));
    this.#warnings.hidden = warnings.length === 0;
    say(this.#about, about);
    this.#onWarnings(warnings);
  }
}

function aboutOf({ commands, count, silentGroups }) {
  const shown = count > commands.length
    ? `${commands.length} of ${count.toLocaleString("en")} are shown: the oldest, and slow ones with the longest queues. `
    : "";
  if (silentGroups.length > 0) return `${shown}Unknown for ${silentGroups.join(", ")}: ${silence}`;
  return count === 0 ? "No command is running." : shown;
}

export const silence = "there is no leader, or it is silent or runs an earlier release.";

export const linkTo = ({ kind, name }) => make("a", { href: addressOf("actors", kind, name), textContent: `${kind} ${name}` });

/** Returns a table with a command and those that hold it up, down to the cause. */
export function chainOf(command) {
  const { element, rows } = tableOf("actor-running", "Its command and those that hold it up", headings);
  rows.append(...[command, ...command.chain ?? []].map(one => rowOf(one)));
  return element;
}

const rowOf = (command, ...more) => make("tr", { className: command.slow ? "is-trouble" : "" },
  make("td", {}, linkTo(command)),
  make("td", { textContent: command.method }),
  make("td", { className: "number", textContent: durationOf(Math.round(command.ageSeconds * 1000)) }),
  make("td", {},
    make("span", { textContent: command.awaitsText }),
    ...command.awaited.map(actor => make("div", {}, linkTo(actor)))),
  make("td", { className: "number", textContent: command.behind.toLocaleString("en") }),
  ...more);
