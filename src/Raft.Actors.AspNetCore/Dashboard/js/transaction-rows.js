// The rows of the transaction form: comparisons and operations.
import { button, make, refuseLineBreaks, textField } from "./dom.js";

const maxRows = 128;

const select = (part, options) => make("select", { "data-part": part },
  ...Object.entries(options).map(([value, text]) => new Option(text, value)));

/** A field whose placeholder and label say what it is. */
const field = (part, required = false) => textField({ "data-part": part, placeholder: part, required });

function numberIn(input) {
  const isExact = /^\d+$/.test(input.value.trim()) && Number.isSafeInteger(Number(input.value));
  if (!isExact) throw problemOf(input, "must be a whole number");
  return Number(input.value);
}

function textIn(input) {
  if (!input.value.isWellFormed()) throw problemOf(input, "contains half of a Unicode character");
  return input.value;
}

function problemOf(input, rule) {
  input.focus();
  return new Error(`The ${input.ariaLabel} ${rule}. Nothing was sent.`);
}

/** Returns the fields of a comparison, and a function that reads them. */
export function comparison() {
  const key = field("key", true);
  const target = select("target",
    { text: "value", version: "version", createRevision: "create revision", revision: "revision", lease: "lease" });
  const operator = select("operator", { "=": "=", "!=": "≠", "<": "<", ">": ">" });
  const operand = field("operand");
  const read = () => ({
    key: textIn(key),
    operator: operator.value,
    [target.value]: target.value === "text" ? textIn(operand) : numberIn(operand),
  });
  return { fields: [key, target, operator, operand], read };
}

/** Returns the fields of an operation, and a function that reads them. */
export function operation() {
  const kind = select("kind",
    { put: "put", get: "get", delete: "delete", getPrefix: "get by prefix", deletePrefix: "delete by prefix" });
  const [key, value, lease] = [field("key", true), field("value"), field("lease")];
  lease.placeholder = "no lease";
  kind.onchange = () => {
    value.hidden = lease.hidden = kind.value !== "put";
    key.placeholder = kind.value.endsWith("Prefix") ? "prefix" : "key";
  };
  const read = () => ({
    kind: kind.value,
    key: textIn(key),
    ...(kind.value === "put" ? { text: textIn(value), lease: lease.value.trim() ? numberIn(lease) : 0 } : {}),
  });
  return { fields: [kind, key, value, lease], read };
}

/** The comparisons, or the operations of one branch. */
export class Rows {
  element;
  #noun;
  #list = make("ol");
  #add;
  #create;
  #onProblem;
  #reads = new Map();

  /** `create` is `comparison` or `operation`. `onProblem` is called with a sentence. */
  constructor(title, noun, create, onProblem) {
    this.#noun = noun;
    this.#create = create;
    this.#onProblem = onProblem;
    this.#add = button(`Add ${noun}`, () => this.#append()[0].focus());
    this.element = make("fieldset", { className: "rows" }, make("legend", { textContent: title }), this.#list, this.#add);
  }

  /** Throws an Error that names a bad field. */
  read() {
    return [...this.#reads.values()].map(read => read());
  }

  /** What the fields of each row hold, valid or not. */
  get typed() {
    return [...this.#list.children].map(row =>
      Object.fromEntries([...row.querySelectorAll("[data-part]")].map(({ dataset, value }) => [dataset.part, value])));
  }

  /** Adds the rows that `typed` has returned. */
  restore(rows) {
    for (const typed of rows) {
      for (const control of this.#append()) {
        control.value = typed[control.dataset.part];
        control.dispatchEvent(new Event("change"));
      }
    }
  }

  /** Returns the fields of the new row. */
  #append() {
    const { fields, read } = this.#create();
    const row = make("li", {}, ...fields, button("Remove", () => this.#remove(row)));
    for (const input of row.querySelectorAll("input")) refuseLineBreaks(input, this.#onProblem);
    this.#reads.set(row, read);
    this.#list.append(row);
    this.#number();
    return fields;
  }

  #remove(row) {
    this.#reads.delete(row);
    row.remove();
    this.#number();
    this.#add.focus();
  }

  #number() {
    this.#add.hidden = this.#reads.size === maxRows;
    [...this.#list.children].forEach((row, i) => {
      for (const part of row.children)
        part.ariaLabel = `${part.dataset.part ? `${part.dataset.part} of` : "Remove"} ${this.#noun} ${i + 1}`;
    });
  }
}
