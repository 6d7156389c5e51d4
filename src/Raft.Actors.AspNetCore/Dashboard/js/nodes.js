// The nodes: a card for each, or a table if there are many.
import { AnswerLine } from "./answer-line.js";
import { conditionOf } from "./cluster.js";
import { animate, Countdown } from "./countdown.js";
import { byId, make, say } from "./dom.js";
import { views } from "./views.js";

/** From this many nodes on, cards would push the log out of the window. */
const many = 5;

/** Docker and Podman name the host of a container by the start of its id. */
const containerId = /^[0-9a-f]{12}$/;

const numbers = [
  ["Term", "term", "the newest term that it knows"],
  ["Log ends at", "lastLogIndex", "index of its last entry"],
  ["Committed", "commitIndex", "entries up to this index can't be lost"],
  ["Applied", "lastApplied", "entries up to this index are applied to the state"],
];

const answer = new AnswerLine("action-answer");

/** A card or a row. Its elements are kept as long as the node is known, to keep the focus. */
class NodeView {
  element;
  countdown = new Countdown();
  #role = make("span", { className: "role" });
  #reason = make("p", { className: "reason" });
  #waits = make("p", { className: "waits aside" });
  #values = numbers.map(() => make("span", { className: "value" }));
  #hostKind = make("span");
  #hostName = make("code");
  #host = make("p", { className: "host" }, this.#hostKind, " ", this.#hostName);
  #address = make("p", { className: "address" });
  #buttons = make("div", { className: "buttons" });

  constructor(nodeId, cluster, actions, isRow) {
    this.#buttons.append(...actions.map(([action, label, run]) => make("button", {
      type: "button", textContent: label(nodeId), "data-action": action,
      onclick: () => answer.try(tell => run(nodeId, cluster, tell)),
    })));
    this.element = isRow ? this.#row(nodeId) : this.#card(nodeId);
    this.element.dataset.node = nodeId;
  }

  #card(nodeId) {
    const list = make("dl", {}, ...numbers.map(([label, , meaning], i) =>
      make("div", { title: meaning }, make("dt", { textContent: label }), make("dd", {}, this.#values[i]))));
    return make("li", {},
      make("div", { className: "node-head" }, make("h3", { textContent: nodeId }), this.#role, this.countdown.element),
      this.#reason, this.#waits, list, make("div", { className: "place" }, this.#host, this.#address), this.#buttons);
  }

  #row(nodeId) {
    const more = make("summary", { textContent: "More", "aria-label": `More about ${nodeId}` });
    return make("tr", {},
      make("th", { scope: "row", textContent: nodeId }),
      make("td", {}, make("div", { className: "node-state" }, this.#role, this.countdown.element, this.#waits), this.#reason),
      make("td", {}, this.#host),
      ...this.#values.map(value => make("td", { className: "number" }, value)),
      make("td", {}, make("details", {}, more, this.#address, this.#buttons)));
  }

  draw(cluster, node, actions) {
    const { look, word, reason } = conditionOf(cluster, node);
    const status = cluster.isUp(node) ? node.status : null;
    const known = status ?? cluster.lastStatus(node.nodeId);
    this.element.className = `node is-${look}`;
    say(this.#role, look === "leader" ? "★ leader" : word);
    say(this.#reason, reason);
    say(this.#waits, cluster.mayCampaign(node) ? waiting(status, cluster) : "starts no election, because it has no vote");
    numbers.forEach(([, field], i) => say(this.#values[i], known ? known[field].toLocaleString("en") : "–"));
    this.element.classList.toggle("is-old", status === null && known !== null);
    this.element.classList.toggle("is-asking", status?.preVoteRounds > 0);
    this.#host.hidden = !node.host;
    say(this.#hostKind, containerId.test(node.host) ? "Container" : "Host");
    say(this.#hostName, node.host ?? "");
    say(this.#address, node.address);
    this.countdown.take(cluster, node);
    actions.forEach(([, , , isOffered], i) => { this.#buttons.children[i].hidden = !isOffered(node, cluster); });
  }
}

function waiting(status, cluster) {
  if (!status) return "";
  if (status.role === "leader") return cluster.voters > 1 ? "sends heartbeats to its followers" : "needs no other node";
  if (status.role === "candidate") return "asks the other nodes for votes";
  if (status.preVoteRounds > 1) return "keeps asking for votes";
  return status.preVoteRounds === 1 ? "asks who would vote for it" : "starts an election when its countdown ends";
}

/** The section with the nodes. */
export class Nodes {
  #views = new Map();
  #cluster;
  #actions;

  /** The actions are as in actions.js. */
  constructor(cluster, actions) {
    this.#cluster = cluster;
    this.#actions = actions;
    byId("node-host-column").after(...numbers.map(([textContent, , title]) =>
      make("th", { scope: "col", className: "number", textContent, title })));
    animate(() => (views.shows("nodes") ? [...this.#views.values()].map(view => view.countdown) : []));
  }

  draw() {
    const cluster = this.#cluster;
    const isTable = cluster.nodes.length >= many;
    const list = byId(isTable ? "node-rows" : "node-cards");
    byId("no-nodes").hidden = cluster.nodes.length > 0;
    byId("node-table").hidden = !isTable;
    document.body.classList.toggle("has-many-nodes", isTable);
    const names = cluster.nodes.map(node => node.nodeId);
    for (const [name, { element }] of this.#views) {
      if (names.includes(name) && element.parentElement === list) continue;
      element.remove();
      this.#views.delete(name);
    }
    cluster.nodes.forEach((node, i) => {
      if (!this.#views.has(node.nodeId)) this.#views.set(node.nodeId, new NodeView(node.nodeId, cluster, this.#actions, isTable));
      const view = this.#views.get(node.nodeId);
      if (list.children[i] !== view.element) list.insertBefore(view.element, list.children[i] ?? null);
      view.draw(cluster, node, this.#actions);
    });
  }
}
