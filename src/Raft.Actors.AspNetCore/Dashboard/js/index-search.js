// The fields of a search by an index, and what its results say about a state.
import { byId, make, refill, refuseLineBreaks, say, textField } from "./dom.js";

const operators = [
  ["", "any value"], ["is", "is"], ["isNull", "is null"], ["above", "above"], ["atLeast", "at least"], ["below", "below"],
  ["atMost", "at most"], ["startsWith", "starts with"]];

/** Three members of a tuple, and two bounds for the fourth. */
const maxConditions = 5;
const maxSummary = 160;

export class IndexSearch {
  #onSearch;
  #indexes = [];

  /** The search that was submitted last, which further pages must repeat; null while actors are listed by name. */
  submitted = null;

  constructor(onSearch) {
    this.#onSearch = onSearch;
  }

  start() {
    byId("index-search").addEventListener("submit", event => {
      event.preventDefault();
      this.#submit();
    });
    byId("actor-index").addEventListener("change", () => {
      this.#clear();
      this.#submit();
    });
    byId("index-order").addEventListener("change", () => this.#submit());
    byId("add-condition").addEventListener("click", () => this.#add().focus());
  }

  /** Whether the chosen index is being built, so that a search would only wait. */
  get isBuilding() {
    return this.#indexes.some(({ name, complete, problem }) => name === this.submitted?.index && !complete && !problem);
  }

  /** Takes the indexes of the listed kind. Searches again if the chosen one is gone, or has become complete. */
  offer(indexes) {
    const [chosen, wasBuilding] = [this.submitted?.index ?? "", this.isBuilding];
    const names = ["", ...indexes.map(({ name }) => name)];
    this.#indexes = indexes;
    byId("index-search").hidden = indexes.length === 0;
    refill(byId("actor-index"), names.map(value => make("option", { value, textContent: value || "None: list by name" })));
    if (!names.includes(chosen)) this.reset();
    else if (byId("actor-index").value !== chosen) byId("actor-index").value = chosen;
    if (!names.includes(chosen) || (wasBuilding && !this.isBuilding)) this.#onSearch();
  }

  reset() {
    this.submitted = null;
    byId("actor-index").value = "";
    this.#clear();
  }

  #clear() {
    byId("index-fields").hidden = byId("actor-index").value === "";
    byId("conditions").replaceChildren();
    this.#add();
  }

  #add() {
    const operator = make("select", { "aria-label": "Condition" },
      ...operators.map(([value, textContent]) => make("option", { value, textContent })));
    const field = textField({ "aria-label": "Value" });
    const takesValue = () => !["", "isNull"].includes(operator.value);
    field.oninput = () => { if (!takesValue()) operator.value = "is"; };
    operator.onchange = () => { if (!takesValue()) field.value = ""; };
    refuseLineBreaks(field, why => say(byId("match-count"), why));
    byId("conditions").append(make("div", { className: "condition" }, operator, field));
    byId("add-condition").hidden = byId("conditions").children.length >= maxConditions;
    return operator;
  }

  #submit() {
    const index = byId("actor-index").value;
    const rows = [...byId("conditions").children]
      .map(({ children: [operator, field] }) => [operator.value, operator.value === "isNull" ? "true" : field.value]);
    const [conditions, descending] = [rows.filter(([operator]) => operator), byId("index-order").value === "descending"];
    // The API would take a later "is" for that of the first member.
    const isEqual = ([operator]) => operator === "is" || operator === "isNull";
    const skipsMember = rows.some((row, i) => i > 0 && isEqual(row) && !isEqual(rows[i - 1]));
    this.submitted = index ? { index, conditions, descending, skipsMember } : null;
    this.#onSearch();
  }
}

/** Returns the start of a found state as one line, with the indexed member first. */
export function summaryOf({ state, stateBytes }, index) {
  if (stateBytes !== null) return "not JSON";
  const text = JSON.stringify(Object.hasOwn(state ?? {}, index) ? { [index]: null, ...state } : state).replace(
    /(?<!\\)"\$rows:[^":]+:[^":]*:-?\d+:(\d+):-?\d+"/g,
    (_, count) => `${Number(count).toLocaleString("en")} ${count === "1" ? "element" : "elements"}`);
  return text.length > maxSummary ? `${text.slice(0, maxSummary).toWellFormed()}…` : text;
}
