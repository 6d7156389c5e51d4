// Which process holds and leads which group. A row names its few replicas: a column for each process would be mostly empty.
import { labelled, make, renew, say, tableOf } from "./dom.js";
import { groupRow, troubleOf } from "./placement-rows.js";

const maxRows = 500;

export class PlacedGroups {
  element;
  #linkTo;
  #groups = [];
  #moving = new Set();
  #process = make("select", { id: "placed-on", onchange: () => this.#draw() });
  #name = make("input", { id: "placed-name", type: "search", autocomplete: "off", oninput: () => this.#draw() });
  #count = make("p", { id: "placed-count", className: "aside" });
  #table = tableOf("placed-groups", "Placed groups", ["Group", "Leader", "Replicas", "#Size", "#Writes/s", "State"]);

  constructor(linkTo) {
    this.#linkTo = linkTo;
    this.element = make("div", {},
      make("div", { className: "placed-filter" },
        make("div", {}, ...labelled("Groups on", this.#process)), make("div", {}, ...labelled("Names that contain", this.#name)),
        this.#count),
      this.#table.element);
  }

  take(processes, groups, moves) {
    const names = processes.map(process => process.nodeId);
    const chosen = this.#process.value;
    renew(this.#process, [new Option("any process", ""), ...names.map(name => new Option(name, name))]);
    this.#process.value = names.includes(chosen) ? chosen : "";
    this.#moving = new Set(moves.map(move => move.group));

    // What needs attention must not hide among hundreds of rows.
    const rankOf = group => (troubleOf(group) ? 0 : this.#moving.has(group.name) ? 1 : 2);
    this.#groups = groups.toSorted((a, b) => rankOf(a) - rankOf(b));
    this.#draw();
  }

  #draw() {
    const process = this.#process.value;
    const part = this.#name.value.trim().toLowerCase();
    const found = this.#groups.filter(({ name, voters }) =>
      name.toLowerCase().includes(part) && (!process || voters.includes(process)));
    renew(this.#table.rows, found.slice(0, maxRows).map(group =>
      groupRow(group, this.#linkTo(group.name), this.#moving.has(group.name))));
    const rest = found.length > maxRows ? `; the first ${maxRows} are shown` : "";
    say(this.#count, `${found.length.toLocaleString("en")} of ${this.#groups.length.toLocaleString("en")} groups${rest}`);
  }
}
