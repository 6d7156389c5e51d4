// What is derived from the actors' states: the progress of indexes, and the status of projections.
import { byId, make, renew, tableOf } from "./dom.js";

export class Derived {
  #table = tableOf("derived-rows", "Indexes and projections", ["Kind", "Name", "Status"]);

  start() {
    byId("derived").append(this.#table.element);
  }

  draw(kinds) {
    const rows = kinds.flatMap(({ kind, actors, indexes = [], projections = [] }) => [
      ...indexes.map(index => rowOf(kind, `Index ${index.name}`, ofIndex(index, actors), index.problem)),
      ...projections.map(one => rowOf(kind, `Projection ${one.name}`, ofProjection(one), one.problem)),
    ]);
    byId("derived").hidden = rows.length === 0;
    renew(this.#table.rows, [...rows.filter(row => row.className), ...rows.filter(row => !row.className)]);
  }
}

function ofIndex({ actors, complete, problem }, all) {
  if (complete) return "complete";
  return `${problem ? "blocked" : "being built"}, ${actors.toLocaleString("en")} of ${all.toLocaleString("en")} actors`;
}

function ofProjection({ inPass, behind, problem }) {
  const lag = `${behind.toLocaleString("en")} ${behind === 1 ? "change" : "changes"} behind`;
  const parts = [problem && "failing", inPass && "in a pass over all actors", behind > 0 && lag];
  return parts.filter(Boolean).join(", ") || "up to date";
}

const rowOf = (kind, name, status, problem) => make("tr", { className: problem ? "is-trouble" : "" },
  make("th", { scope: "row", textContent: kind }),
  make("td", { textContent: name }),
  make("td", { textContent: problem ? `${status}: ${problem}` : status }));
