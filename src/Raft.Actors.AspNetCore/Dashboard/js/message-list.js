// The messages between the nodes in words, newest first.
import { byId, make, mark, say } from "./dom.js";
import { nodeClock, timeOfDay } from "./time.js";

const kept = 200;

/** The sign of each kind of message. */
export const signs = { heartbeat: "♥\ufe0e", entries: "+", vote: "?", yes: "✓", no: "✕", other: "…" };

/** Whether a message can't arrive. */
export const isLost = (cluster, { from, to }) => cluster.isCut(from, to) || cluster.faultOf(to) === "crashed";

export class MessageList {
  #list = byId("message-list");
  #cluster;
  #drop;
  /** The rows of the messages on their way, by id. */
  #rows = new Map();
  /** What each node last said to each other one. */
  #said = new Map();

  /** Calls `drop` with the id of a message that must not arrive. */
  constructor(cluster, drop) {
    this.#cluster = cluster;
    this.#drop = drop;
  }

  take(messages) {
    for (const [id, row] of this.#rows) {
      if (messages.some(message => message.id === id)) continue;
      this.#end(row);
      this.#rows.delete(id);
    }
    for (const message of messages) if (!this.#rows.has(message.id)) this.#rows.set(message.id, this.#add(message));
    while (this.#list.children.length > kept) this.#list.lastElementChild.remove();
    byId("no-messages").hidden = this.#list.children.length > 0;
  }

  draw() {
    this.#list.classList.toggle("is-stopped", nodeClock.isStopped);
    for (const { message, fate, button } of this.#rows.values()) {
      const lost = isLost(this.#cluster, message);
      say(fate, lost ? "lost" : "");
      mark(button, "hidden", lost || !nodeClock.isStopped ? "" : null);
    }
  }

  #add(message) {
    const { id, from, to, name, term, kind, text } = message;
    const sentAt = new Date();
    const fate = make("span", { className: "problem" });
    const button = make("button", { type: "button", textContent: "Drop", "aria-label": `Drop ${name} from ${from} to ${to}` });
    const element = make("li", { className: `message is-flying${this.#repeats(message) ? " is-routine" : ""}` },
      make("span", { className: `sign is-${kind}`, "aria-hidden": true, textContent: signs[kind] }),
      make("p", {}, make("b", {}, `${from} → ${to} `), make("span", { className: "aside" }, `${name}, term ${term} `), fate,
        make("span", { className: "message-text" }, text)),
      make("time", { className: "aside number", dateTime: sentAt.toISOString(), textContent: timeOfDay(sentAt) }),
      button);
    const row = { message, element, fate, button, isDropped: false };
    button.onclick = () => {
      row.isDropped = true;
      this.#list.parentElement.focus();
      this.#drop(id);
    };
    this.#list.prepend(element);
    return row;
  }

  /** A heartbeat or its answer that says nothing new. Those would push everything else out of sight. */
  #repeats({ from, to, name, term, kind, text }) {
    const isSame = this.#said.get(`${from} ${to}`) === `${term} ${text}`;
    this.#said.set(`${from} ${to}`, `${term} ${text}`);
    return isSame && (kind === "heartbeat" || name === "AppendAccepted");
  }

  /** Messages that a crashed node has sent are lost with it. */
  #end({ message, element, fate, button, isDropped }) {
    if (element.classList.contains("is-routine") && !isDropped) return element.remove();
    element.className = "message";
    button.remove();
    if (isDropped) say(fate, "dropped");
    else if (nodeClock.isSlow && nodeClock.now + 1 < message.arrivesAt) say(fate, "lost");
  }
}
