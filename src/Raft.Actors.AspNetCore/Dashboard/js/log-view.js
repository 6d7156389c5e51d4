// The log view: a row per node, a cell per entry, aligned by index.
import { byId, make, mark, onNextFrame, refill, say } from "./dom.js";
import { cellOf, cellWidth, whyEmpty } from "./log-cells.js";
import { LogPages } from "./log-pages.js";
import { LogWindow } from "./log-window.js";
import { moveByKeys, moveByPointer } from "./log-moves.js";
import { EntryPanel } from "./entry-panel.js";
import { views } from "./views.js";

const nameWidth = 72;
const labelWidth = 9;

export class LogView {
  window = new LogWindow();
  /** The cell that is the tab stop. */
  active = null;
  #cluster;
  /** The index to go to as soon as the end of the log is known; null for none. */
  #target = null;
  #grid = byId("log-grid");
  #body = make("tbody", { role: "rowgroup" });
  #table = make("table", { role: "grid", "aria-labelledby": "log-title", className: "log-table" },
    make("thead", { role: "rowgroup" }, rowOf(make("th", { role: "columnheader", scope: "col", textContent: "index" }))),
    this.#body);
  #draw = onNextFrame(() => this.#redraw());
  #pages = new LogPages(this.#draw);
  #panel = new EntryPanel(this.#pages, this.#draw);

  constructor(cluster) {
    this.#cluster = cluster;
    this.#grid.append(this.#table);
    new ResizeObserver(() => this.draw()).observe(this.#grid);
    moveByKeys(this, this.#table);
    moveByPointer(this, this.#grid);
    byId("log-older").onclick = () => this.move(() => this.window.moveBy(-this.window.count));
    byId("log-newer").onclick = () => this.move(() => this.window.moveBy(this.window.count));
    byId("log-follow").onclick = () => {
      views.select("log");
      this.move(() => this.window.showEnd(this.window.last));
    };
    byId("log-go").onsubmit = event => {
      event.preventDefault();
      this.#goTo(byId("log-index").value);
    };
    views.onAddress("log", ([index]) => {
      this.#target = index ?? null;
      this.draw();
    });
    byId("log-position").oninput = event => this.move(() => this.window.showEnd(Number(event.target.value)));
  }

  draw() {
    this.#draw();
  }

  get nodeIds() {
    return this.#cluster.nodes.map(node => node.nodeId);
  }

  move(change) {
    change();
    this.#redraw();
  }

  open(nodeId, index) {
    this.#panel.show(index);
    this.focusOn(nodeId, index);
  }

  close() {
    this.#panel.hide();
  }

  focusOn(nodeId, index) {
    this.active = { nodeId, index };
    this.move(() => this.window.show(index));
    this.#table.querySelector('[tabindex="0"]')?.focus({ preventScroll: true });
  }

  /** Takes an index as the page writes it, too: 1,234. */
  #goTo(text) {
    const { last, count } = this.window;
    const index = /^\s*\d+(,\d{3})*\s*$/.test(text) ? Number(text.replaceAll(",", "")) : 0;
    this.#target = null;
    const exists = index >= 1 && index <= last;
    say(byId("log-answer"), exists ? "" : `The log has no index “${text}”: it goes from 1 to ${last.toLocaleString("en")}.`);
    if (!exists) return;
    views.select("log", String(index));
    this.window.showEnd(index + Math.floor(count / 2));
    this.open(this.nodeIds[0], index);
  }

  #redraw() {
    if (!views.shows("log")) return;
    const { nodes, lastIndex } = this.#cluster;
    const { window } = this;
    this.#grid.hidden = lastIndex === 0;
    window.count = Math.max(1, Math.floor((this.#grid.clientWidth - nameWidth) / cellWidth));
    window.grow(lastIndex, this.#pages.loaded, this.#table.contains(document.activeElement));
    byId("log-empty").hidden = lastIndex > 0;
    byId("log-bar").hidden = lastIndex <= window.count;
    this.#shape(nodes.length, Math.min(window.count, lastIndex));
    this.#keepActive(nodes);
    this.#drawHead();
    nodes.forEach((node, i) => this.#drawRow(node, this.#body.rows[i]));
    this.#drawBar();
    this.#panel.draw(this.#cluster);
    this.#pages.want(nodes.filter(node => this.#cluster.isUp(node)).map(node => node.status), ...window.wanted);
    if (this.#target !== null && lastIndex > 0) this.#goTo(this.#target);
  }

  /** Adds or removes rows and cells as needed. Existing ones are reused, to keep the focus. */
  #shape(rows, columns) {
    while (this.#body.rows.length > rows) this.#body.deleteRow(-1);
    while (this.#body.rows.length < rows) this.#body.append(rowOf(make("th", { role: "rowheader", scope: "row" })));
    for (const row of this.#table.rows) {
      const isHead = row.parentElement !== this.#body;
      while (row.cells.length > columns + 1) row.deleteCell(-1);
      while (row.cells.length < columns + 1)
        row.append(isHead ? make("th", { role: "columnheader", scope: "col" }) : make("td", { role: "gridcell" }));
    }
  }

  /** One cell is always the tab stop: the active one, or the last entry of the first node. */
  #keepActive(nodes) {
    const { from, to, last } = this.window;
    const { nodeId, index } = this.active ?? {};
    if (!this.nodeIds.includes(nodeId) || index < from || index > to)
      this.active = nodes.length > 0 ? { nodeId: nodes[0].nodeId, index: Math.min(to, last) } : null;
  }

  /** Each column has its index, shown if there is room. */
  #drawHead() {
    const { from, to } = this.window;
    const every = Math.ceil((String(to).length * labelWidth) / cellWidth);
    [...this.#table.tHead.rows[0].cells].slice(1).forEach((cell, i) => {
      say(cell, String(from + i));
      cell.classList.toggle("is-tight", (from + i) % every !== 0);
    });
  }

  #drawRow(node, row) {
    const isUp = this.#cluster.isUp(node);
    row.className = isUp ? (this.#cluster.leader?.nodeId === node.nodeId ? "is-leader" : "") : "is-silent";
    const [name, ...cells] = row.cells;
    say(name, node.nodeId);
    name.title = isUp ? "" : "State at its last response";
    const note = whyEmpty(this.#cluster, this.#pages, node, this.window.from, this.window.to);
    cells.forEach((cell, i) => {
      const index = this.window.from + i;
      const shown = note ? null : cellOf(this.#cluster, this.#pages, node, index);
      const isActive = this.active?.nodeId === node.nodeId && this.active.index === index;
      mark(cell, "class", `cell ${shown?.look ?? "none"}${this.#panel.index === index ? " is-open" : ""}`);
      refill(cell, note && i === 0
        ? [part("log-note", note)]
        : [part("cell-term", shown?.text), part("cell-key", shown?.label)]);
      mark(cell, "aria-label", `${node.nodeId}, index ${index}, ${shown?.name ?? note ?? "no entry"}`);
      mark(cell, "title", shown?.title ? `${index}: ${shown.title}` : null);
      mark(cell, "data-index", index);
      mark(cell, "tabindex", isActive ? 0 : -1);
    });
  }

  #drawBar() {
    const { from, to, last, count, isFollowing } = this.window;
    const position = byId("log-position");
    position.min = Math.min(count, last);
    position.max = last;
    position.value = Math.min(to, last);
    mark(byId("log-follow"), "aria-pressed", isFollowing);
    byId("log-older").disabled = from <= 1;
    byId("log-newer").disabled = isFollowing || to >= last;
    const [first, end, all] = [from, Math.min(to, last), last].map(n => n.toLocaleString("en"));
    say(byId("log-range"), `${first} to ${end} of ${all}`);
  }
}

const part = (className, textContent = "") => make("span", { className, textContent });
const rowOf = head => make("tr", { role: "row" }, head);
