// Runs a transaction, and shows what each of its operations did.
import { AnswerLine } from "./answer-line.js";
import { briefOf, shownKey } from "./bytes.js";
import { confirmed } from "./confirm.js";
import { byId, make, refill, tableOf } from "./dom.js";
import { transact } from "./store-api.js";
import { comparison, operation, Rows } from "./transaction-rows.js";
import { unsaved } from "./unsaved.js";

const maxEntries = 100;

export class TransactionForm {
  #onChange;
  /** The rows of the last transaction that ran, as JSON. */
  #ran = null;
  #answer = new AnswerLine("transaction-answer");
  #results = tableOf("transaction-results", "Results of the operations", ["Operation", "Key", "Value", "Result"]);
  #parts = [
    ["If all of this holds", "comparison", comparison],
    ["Then", "Then operation", operation],
    ["Else", "Else operation", operation],
  ].map(part => new Rows(...part, problem => this.#answer.say(problem, true)));

  /** Calls `onChange` after each transaction. */
  constructor(onChange) {
    this.#onChange = onChange;
  }

  show() {
    this.#results.element.hidden = true;
    const form = make("form", { className: "transaction" },
      make("p", { className: "aside", textContent: "All of it happens in one step. The numbers of a missing key are 0." }),
      ...this.#parts.map(part => part.element),
      make("div", { className: "buttons" }, make("button", { className: "main", textContent: "Run transaction" })));
    form.onsubmit = event => {
      event.preventDefault();
      this.#answer.try(() => this.#run());
    };
    byId("transaction").append(make("details", {},
      make("summary", {}, make("h2", { id: "transaction-title", textContent: "Transaction" })),
      form, this.#answer.element, this.#results.element));
    byId("transaction").hidden = false;
    unsaved.watch("transaction", "The transaction has changes that have not run.", () => this.#draft);
  }

  /** Goes on with a draft that an earlier page has kept. */
  restore(draft) {
    this.#parts.forEach((part, i) => part.restore(draft[i]));
    byId("transaction").querySelector("details").open = true;
    if (!this.#answer.isUnknown) this.#answer.say("This transaction is from before the login.");
  }

  get #typed() {
    return this.#parts.map(part => part.typed);
  }

  /** What would be lost with the form; null for nothing. */
  get #draft() {
    const hasText = [...byId("transaction").querySelectorAll("input")].some(input => input.value !== "");
    return hasText && JSON.stringify(this.#typed) !== this.#ran ? this.#typed : null;
  }

  async #run() {
    this.#results.element.hidden = true;
    const [compares, then, otherwise] = this.#parts.map(part => part.read());
    if (compares.length + then.length + otherwise.length === 0) throw new Error("Add a comparison or an operation first.");
    const typed = JSON.stringify(this.#typed);
    if (!await mayDelete([...then, ...otherwise])) return "";
    const { succeeded, results, index, isRepeated } = await transact(compares, then, otherwise, maxEntries);
    this.#ran = typed;
    this.#onChange();
    refill(this.#results.rows, (succeeded ? then : otherwise).flatMap((asked, i) => rowsOf(asked, results[i])));
    this.#results.element.hidden = results.length === 0;
    const outcome = !succeeded ? "A comparison failed, so Else" : compares.length ? "All comparisons held, so Then" : "Then";
    const age = isRepeated ? " It was repeated, and ran only once: keys may have changed since that index." : "";
    return `${outcome} ran, at log index ${index}.${age}`;
  }
}

async function mayDelete(operations) {
  const prefixes = operations.filter(({ kind }) => kind === "deletePrefix").map(({ key }) => `“${shownKey(key)}”`);
  const warning = `It can delete all keys that start with ${prefixes.join(" or ")}, which can't be undone.`;
  return prefixes.length === 0 || confirmed("Run the transaction?", warning, "Run and delete", { destroys: true });
}

function rowsOf({ kind, key }, { entries, deleted, more }) {
  const row = (name, result, value = "") => make("tr", {},
    make("th", { scope: "row", textContent: kind.replace("Prefix", " by prefix") }),
    make("td", { className: "value", textContent: shownKey(name) }),
    make("td", { className: "value", textContent: value }),
    make("td", { className: "result", textContent: result }));
  if (kind === "put") return [row(key, "written")];
  if (kind.startsWith("delete")) return [row(key, `${deleted.toLocaleString("en")} deleted`)];
  if (entries.length === 0) return [row(key, "not found")];
  const about = ({ version, createRevision, revision, lease }) =>
    `version ${version}, create revision ${createRevision}, revision ${revision}${lease ? `, lease ${lease}` : ""}`;
  return [
    ...entries.map(entry => row(entry.key, about(entry), briefOf(entry.value))),
    ...(more ? [row(key, `has more keys than these ${entries.length}`)] : []),
  ];
}
