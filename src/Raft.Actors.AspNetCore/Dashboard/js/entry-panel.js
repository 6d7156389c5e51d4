// Details of an entry, opened from a cell of the log.
import { get, isStatusView } from "./api.js";
import { bytesOfBase64, previewOf } from "./bytes.js";
import { byId, make, refill } from "./dom.js";
import { stageOf } from "./log-cells.js";
import { firstIndexOf } from "./log-pages.js";

const kinds = {
  command: "a command of the state machine",
  "no-op": "no-op, the first entry of a leader's term (§8)",
  "open-session": "opens a client's session (§8)",
  members: "changes the members (§6)",
  readmission: "readmits a member that lost its journal",
};

const difference = "The nodes differ here. At most one of these can be committed; the leader's replaces the others (§5.3).";

async function readValue(nodeId, index, term) {
  const [entry] = (await get(`log?node=${encodeURIComponent(nodeId)}&from=${index}&limit=1&values=true`)).entries;
  if (entry?.index !== index || entry.term !== term) return `(${nodeId} no longer has this entry)`;
  return entry.value === undefined ? null : previewOf(bytesOfBase64(entry.value));
}

export class EntryPanel {
  /** The open index; null for none. */
  index = null;
  #pages;
  #panel = byId("entry");
  /** The values at the open index, by the term of their entry; null for a deletion. */
  #values = new Map();
  #onChange;

  /** Calls `onChange` when a value has arrived. */
  constructor(pages, onChange) {
    this.#onChange = onChange;
    this.#pages = pages;
  }

  show(index) {
    this.index = index;
    this.#values = new Map();
  }

  hide() {
    this.index = null;
    this.#panel.replaceChildren();
  }

  draw(cluster) {
    if (this.index === null) return;
    const copies = cluster.nodes.map(({ nodeId }) => this.#copyOf(cluster, nodeId));
    const versions = [...Map.groupBy(copies.filter(c => c.entry), c => c.entry.term).values()];
    const title = make("h3", { textContent: `Entry ${this.index.toLocaleString("en")}` });
    const close = make("button", { type: "button", textContent: "Close", onclick: () => this.hide() });
    if (versions.length > 1) versions.sort((a, b) => b[0].entry.term - a[0].entry.term);
    const parts = versions.map(version => this.#version(cluster, version, versions.length > 1));
    const rest = copies.filter(c => !c.entry && c.word).map(c => `${c.nodeId}: ${c.word}`);
    const about = versions.length > 1
      ? [make("p", { textContent: difference })]
      : [];
    this.#fill(make("div", { className: "entry-head" }, title, close), ...about, ...parts,
      ...(rest.length > 0 ? [make("p", { className: "aside", textContent: rest.join("; ") })] : []));
  }

  /** Replaces what differs, except the button, which may have the focus. */
  #fill(head, ...rest) {
    const isSame = this.#panel.firstElementChild?.textContent === head.textContent;
    if (!isSame) this.#panel.replaceChildren(head, make("div", { className: "entry-body" }));
    refill(this.#panel.lastElementChild, rest);
  }

  #copyOf(cluster, nodeId) {
    const status = cluster.lastStatus(nodeId);
    if (!status) return { nodeId, word: "unknown" };
    if (this.index > status.lastLogIndex) return { nodeId, word: "not appended yet" };
    if (this.index < firstIndexOf(status)) return { nodeId, word: "covered by its snapshot" };
    const entry = this.#pages.entry(nodeId, this.index);
    return { nodeId, entry, word: "not loaded", stage: stageOf(status, this.index) };
  }

  /** Values can be large, so the log comes without them, and the first look at an entry requests its value. */
  #valueOf(cluster, copies) {
    const { index, term } = copies[0].entry;
    const values = this.#values;
    if (values.has(term)) return values.get(term);
    const source = copies.find(copy => cluster.upNodes.some(node => node.nodeId === copy.nodeId));
    if (!source) return "(no running node has this entry)";
    values.set(term, "…");
    readValue(source.nodeId, index, term).catch(e => e.message).then(text => values.set(term, text)).then(this.#onChange);
    return "…";
  }

  #version(cluster, copies, isOneOfSeveral) {
    const { entry } = copies[0];
    const value = entry.key || entry.command?.endsWith("…") ? this.#valueOf(cluster, copies) : null;
    const on = stages => copies.filter(c => stages.includes(c.stage)).map(c => c.nodeId).join(", ") || "no node yet";
    const facts = [
      ["Term", entry.term],
      ["Kind", kinds[entry.kind] ?? entry.kind],
      ...(entry.command ? [["Command", entry.command]] : []),
      ...(entry.kind === "command" && !isStatusView ? [["Size", `${entry.bytes.toLocaleString("en")} bytes`]] : []),
      ["In the log of", on(["appended", "committed", "applied"])],
      ["Committed on", on(["committed", "applied"])],
      ["Applied on", on(["applied"])],
      ...(value === null ? [] : [["Value", value, "entry-value"]]),
    ];
    return make("dl", { className: isOneOfSeveral ? "facts one-of" : "facts" }, ...facts.map(([name, text, className = ""]) =>
      make("div", { className }, make("dt", { textContent: name }), make("dd", { textContent: text }))));
  }
}
