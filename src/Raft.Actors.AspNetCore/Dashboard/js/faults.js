// The fault panel of `raft dev`: breaks and heals nodes and links.
import { AnswerLine } from "./answer-line.js";
import { get, post, send } from "./api.js";
import { byId, make } from "./dom.js";
import { writeColour } from "./experiment-list.js";
import { Experiments } from "./experiments.js";
import { Links } from "./links.js";
import { Motion } from "./motion.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const rhythm = 2000;

/** As in faults.css: the panel is beside the page, and covers none of it. */
const beside = "(width >= 64rem)";

const verbs = {
  running: [["pause", "Pause"], ["crash", "Crash"]],
  paused: [["resume", "Resume"], ["crash", "Crash"]],
  crashed: [["restart", "Restart"]],
};

export class Faults {
  #cluster;
  #onChange;
  #rows = new Map();
  #answer = new AnswerLine("fault-answer");
  #links;
  #experiments;
  #motion;

  /** Calls `onChange` when the faults have been reloaded. */
  constructor(cluster, onChange) {
    this.#cluster = cluster;
    this.#onChange = onChange;
    this.#links = new Links((a, b, isCut) => this.#byHand(
      () => this.link(a, b, !isCut), `${a} and ${b} ${isCut ? "reach each other again" : "can no longer reach each other"}.`));
    this.#experiments = new Experiments(cluster, this, this.#answer);
    this.#motion = new Motion(cluster, request => this.#do(request, ""));
    byId("write").onclick = () => this.#write();
    byId("heal").onclick = () => {
      this.#experiments.reset();
      return this.#do(() => this.heal(), "All nodes run and all links are healed.");
    };
    byId("faults").hidden = byId("network").hidden = byId("to-faults").hidden = false;
    byId("fault-tools").open = matchMedia(beside).matches;

    // The headline needs the faults, too: they tell a crashed node from one that does not respond.
    poll(() => views.shows("story"), () => this.refresh(), rhythm);
  }

  node(nodeId, verb) {
    return post(`dev/nodes/${encodeURIComponent(nodeId)}/${verb}`);
  }

  /** Makes a node run, whatever was done to it meanwhile. */
  async revive(nodeId) {
    const { state } = (await get("dev/faults")).nodes.find(node => node.nodeId === nodeId);
    if (state !== "running") await this.node(nodeId, state === "paused" ? "resume" : "restart");
  }

  link(a, b, cut) {
    return send(cut ? "PUT" : "DELETE", `dev/links/${encodeURIComponent(a)}/${encodeURIComponent(b)}`);
  }

  heal() {
    return send("DELETE", "dev/faults");
  }

  async refresh() {
    try {
      this.#cluster.faults = await get("dev/faults");
      this.#onChange();
    } catch {
      // The top of the page already says that the connection is lost.
    }
  }

  draw() {
    const { nodes } = this.#cluster;
    const list = byId("fault-nodes");
    for (const { nodeId } of nodes) {
      if (!this.#rows.has(nodeId)) this.#rows.set(nodeId, list.appendChild(make("li", {})));
      this.#drawRow(nodeId, this.#rows.get(nodeId));
    }
    this.#links.draw(this.#cluster);
    this.#experiments.draw();
    this.#motion.draw();
    const { faults } = this.#cluster;
    const isWell = !faults || (faults.cuts.length === 0 && faults.nodes.every(n => n.state === "running"));
    byId("heal").disabled = isWell && !this.#experiments.isRunning;
  }

  #drawRow(nodeId, row) {
    const state = this.#cluster.faultOf(nodeId);
    const isLeader = this.#cluster.leader?.nodeId === nodeId;
    const look = `${state}${isLeader ? " leader" : ""}`;
    if (row.dataset.look === look) return;
    const hadFocus = row.contains(document.activeElement);
    row.dataset.look = look;
    row.replaceChildren(
      make("strong", { textContent: nodeId }),
      make("span", { className: `state is-${state}`, textContent: isLeader && state === "running" ? "leads" : state }),
      ...verbs[state].map(([verb, label]) => make("button", {
        type: "button", textContent: label, "aria-label": `${label} ${nodeId}`,
        onclick: () => this.#byHand(() => this.node(nodeId, verb), `${label} ${nodeId}: done.`),
      })));
    if (hadFocus) row.querySelector("button").focus();
  }

  #write() {
    return this.#do(tell => {
      tell("The write is waiting for a majority");
      return writeColour();
    }, "The write is committed, and the client has its response.");
  }

  #byHand(fault, text) {
    this.#experiments.forgetOutcome();
    return this.#do(fault, text);
  }

  async #do(action, text) {
    await this.#answer.try(tell => action(tell).then(() => text));
    await this.refresh();
  }
}
