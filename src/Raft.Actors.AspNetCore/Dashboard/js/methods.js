// The rate, the failures and the duration of each method of the replicated actors, the worst first.
import { get } from "./api.js";
import { byId, make, renew, say, tableOf } from "./dom.js";
import { poll } from "./poll.js";
import { linkTo, silence } from "./running.js";
import { latencyOf } from "./time.js";
import { views } from "./views.js";

const pause = 5000;

export class Methods {
  #table = tableOf("method-rows", "Methods", [
    "Method", "#Per minute", "#Done", "#Refused", "#Failed", "#Median", "#99th percentile", "Last error"]);
  #missing = make("p", { id: "methods-missing", className: "problem", hidden: true });
  #about = make("p", { id: "methods-about", className: "aside" });

  start() {
    byId("methods").append(this.#missing, this.#table.element, this.#about);
    byId("methods").hidden = false;
    poll(() => views.shows("methods"), () => this.#refresh(), pause);
  }

  async #refresh() {
    try {
      const { methods, processes, silentGroups, warnings = [] } = await get("methods");
      const missing = silentGroups.length > 0 ? [`Not counted for ${silentGroups.join(", ")}: ${silence}`] : [];
      const where = processes.length > 0 ? `Runs in ${processes.join(", ")}. ` : "";
      this.#draw(methods, `${where}Durations are those of the handlers, without queue and commit.`, [...warnings, ...missing]);
    } catch (e) {
      this.#draw([], e.message);
    }
  }

  #draw(methods, about, missing = []) {
    renew(this.#table.rows, methods.map(rowOf));
    say(this.#missing, missing.join(" "));
    this.#missing.hidden = missing.length === 0;
    say(this.#about, about);
  }
}

function rowOf({ kind, method, perMinute, done, refused, failed, medianMs, percentile99Ms, lastError, lastFailed }) {
  const number = value => make("td", { className: "number", textContent: value.toLocaleString("en") });
  const error = lastError === null ? [] : [linkTo({ kind, name: lastFailed }), make("div", { textContent: lastError })];
  return make("tr", { className: failed > 0 ? "is-trouble" : "" },
    make("th", { scope: "row", textContent: `${kind}.${method}` }),
    ...[perMinute, done, refused, failed, latencyOf(medianMs), latencyOf(percentile99Ms)].map(number),
    make("td", { className: "error" }, ...error));
}
