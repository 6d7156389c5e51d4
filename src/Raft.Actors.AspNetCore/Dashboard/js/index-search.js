// The fields of a search by an index, and what its results say about a state.
import { byId, make, refill, refuseLineBreaks, say, textField } from "./dom.js";

const operators = [
  ["", "any value"], ["is", "is"], ["isNull", "is null"], ["above", "above"], ["atLeast", "at least"], ["below", "below"],
  ["atMost", "at most"], ["startsWith", "starts with"]];
const upperBounds = [["", "no upper bound"], ["below", "and below"], ["atMost", "and at most"]];
const maxSummary = 160;

/** The search is a part of the filter of the list of actors, so it is in the address. The server says what an index can't do. */
export class IndexSearch {
  /** `index` is like Order.Total, and `where` is a query with a `member` before each condition. */
  static none = { index: "", where: "", order: "ascending" };

  #list;
  #kind = null;
  #indexes = [];

  constructor(list) {
    this.#list = list;
  }

  start() {
    byId("index-search").addEventListener("submit", event => {
      event.preventDefault();
      this.#submit();
    });
    byId("actor-index").addEventListener("change", ({ target }) => {
      this.#list.filterBy({ ...IndexSearch.none, index: target.value && `${this.#kind}.${target.value}` });
      this.show();
    });
    byId("index-order").addEventListener("change", () => this.#submit());
  }

  /** The index of the listed kind that is searched; null while actors are listed by name. */
  get index() {
    return this.#indexes.find(({ name }) => `${this.#kind}.${name}` === this.#list.filter.index) ?? null;
  }

  /** Whether the chosen index is being built, so that a search would only wait. */
  get isBuilding() {
    return this.index !== null && !this.index.complete && !this.index.problem;
  }

  /** Those of the search that was submitted last. */
  get parameters() {
    const { where, order } = this.#list.filter;
    return [["index", this.index.name], ...new URLSearchParams(where), ["descending", order === "descending"]];
  }

  /** Takes the indexes of the listed kind. Returns whether the chosen one has come, gone, changed or become complete. */
  offer(kind, indexes) {
    const shapeOf = index => JSON.stringify([index?.name, index?.members]);
    const [former, wasBuilding] = [shapeOf(this.index), this.isBuilding];
    [this.#kind, this.#indexes] = [kind, indexes];
    byId("index-search").hidden = indexes.length === 0;
    refill(byId("actor-index"), [["", "None: list by name"], ...indexes.map(({ name }) => [name, name])].map(optionOf));
    if (byId("actor-index").value !== (this.index?.name ?? "") || former !== shapeOf(this.index)) this.show();
    return former !== shapeOf(this.index) || (wasBuilding && !this.isBuilding);
  }

  /** Puts the search of the filter into the fields. */
  show() {
    const { name = "", members = [] } = this.index ?? {};
    const pairs = [...new URLSearchParams(this.#list.filter.where)];
    const conditionsOf = member => pairs.filter((_, i) => pairs[i - 1]?.[0] === "member" && pairs[i - 1][1] === member.name);
    byId("actor-index").value = name;
    byId("index-order").value = this.#list.filter.order;
    byId("index-fields").hidden = name === "";
    byId("conditions").replaceChildren(...members.map(member => rowOf(member, conditionsOf(member))));
  }

  #submit() {
    const pairs = [...byId("conditions").querySelectorAll(".condition:not([hidden])")]
      .filter(({ children: [operator] }) => operator.value)
      .flatMap(({ dataset, children: [operator, field] }) =>
        [["member", dataset.member], [operator.value, operator.value === "isNull" ? "true" : field.value]]);
    this.#list.filterBy({ where: `${new URLSearchParams(pairs)}`, order: byId("index-order").value });
  }
}

const optionOf = ([value, textContent]) => make("option", { value, textContent });

/** A member has one condition. After a lower bound, it can have an upper one. */
function rowOf(member, [first, second]) {
  const own = conditionOf(member, operators.filter(([value]) => value !== "startsWith" || member.type === "text"), first);
  const upper = conditionOf(member, upperBounds, second);
  const showUpper = () => { upper.hidden = !["above", "atLeast"].includes(own.firstChild.value); };
  own.addEventListener("change", showUpper);
  showUpper();
  const legend = make("legend", {}, member.name, " ", make("span", { className: "aside", textContent: member.type }));
  return make("fieldset", {}, legend, own, upper);
}

function conditionOf({ name, expected }, choices, [chosen, value] = ["", ""]) {
  const operator = make("select", { "aria-label": `Condition on ${name}` }, ...choices.map(optionOf));
  const field = textField({ "aria-label": `Value of ${name}`, placeholder: expected, title: expected });
  const takesValue = () => !["", "isNull"].includes(operator.value);
  operator.value = chosen;
  if (takesValue()) field.value = value;
  field.oninput = () => { if (!takesValue()) operator.selectedIndex = 1; };
  operator.onchange = () => { if (!takesValue()) field.value = ""; };
  refuseLineBreaks(field, why => say(byId("match-count"), why));
  return make("div", { className: "condition", "data-member": name }, operator, field);
}

/** Returns the start of a found state as one line, with the indexed member first. */
export function summaryOf({ state: stored, readableState: state = stored, stateBytes }, index) {
  if (stateBytes !== null) return "not JSON";
  const text = JSON.stringify(Object.hasOwn(state ?? {}, index) ? { [index]: null, ...state } : state).replace(
    /(?<!\\)"\$rows:[^":]+:[^":]*:-?\d+:(\d+):-?\d+"/g,
    (_, count) => `${Number(count).toLocaleString("en")} ${count === "1" ? "element" : "elements"}`);
  return text.length > maxSummary ? `${text.slice(0, maxSummary).toWellFormed()}…` : text;
}
