// Slow motion in `raft dev`: the buttons for the speed, and the stream that reports the nodes' clock and messages.
import { post, send } from "./api.js";
import { byId, mark, onNextFrame, say } from "./dom.js";
import { EventStream } from "./event-stream.js";
import { MessageList } from "./message-list.js";
import { Stage } from "./stage.js";
import { nodeClock } from "./time.js";
import { views } from "./views.js";

export class Motion {
  #stage;
  #list;
  #buttons = [...byId("speeds").querySelectorAll("button")];
  /** The server's clock minus the page's; null until a connection has reported it. */
  #offset = null;
  #speed = "run?slowdown=1";
  #messages = [];
  #animate = onNextFrame(() => this.#drawFrame());

  /** `attempt` sends a request and shows its problem. */
  constructor(cluster, attempt) {
    this.#stage = new Stage(cluster);
    this.#list = new MessageList(cluster, id => attempt(() => send("DELETE", `dev/motion/messages/${id}`)));
    for (const button of this.#buttons) button.onclick = () => attempt(() => post(`dev/motion/${button.value}`));
    byId("end-slow-motion").onclick = () => attempt(() => post("dev/motion/run?slowdown=1"));
    const stream = new EventStream("dev/motion");
    stream.addEventListener("connection", () => {
      this.#offset = null;
      this.#messages = [];
      this.#animate();
    });
    stream.addEventListener("motion", ({ detail }) => this.#take(detail));
    stream.start();
    this.#animate();
  }

  draw() {
    this.#stage.drawNodes();
    this.#animate();
  }

  #take({ nowMs, slowdown, stopsAtMs, stepping, messages }) {
    const offset = this.#offset ??= nowMs - nodeClock.now;
    nodeClock.set(nowMs - offset, slowdown, (stopsAtMs ?? Infinity) - offset);
    this.#speed = stepping || stopsAtMs !== null ? "step" : `run?slowdown=${slowdown}`;
    this.#messages = messages.map(message =>
      ({ ...message, sentAt: message.sentAtMs - offset, arrivesAt: message.arrivesAtMs - offset }));
    this.#list.take(this.#messages);
    this.#animate();
  }

  #drawFrame() {
    const speed = nodeClock.isStopped ? "stop" : this.#speed;
    for (const button of this.#buttons) mark(button, "aria-pressed", button.value === speed);
    say(byId("pace"), paceOf(speed));
    byId("pace").classList.toggle("is-slow", nodeClock.isSlow);

    // The other views have no buttons for the speed, and must still say why everything waits.
    byId("slow-motion").hidden = !nodeClock.isSlow;
    say(byId("slow-motion-text"), paceOf(speed));
    if (!views.shows("network")) return;
    this.#stage.drawMessages(this.#messages);
    this.#list.draw();

    // In real time, and while time stands still, only an event changes the picture.
    if (speed === "step" || (nodeClock.isSlow && speed !== "stop")) this.#animate();
  }
}

function paceOf(speed) {
  if (speed === "stop") return "Time stands still. Reads and writes wait.";
  if (speed === "step") return "Time runs until the next message …";
  return nodeClock.isSlow ? `The nodes run ${nodeClock.slowdown} times slower.` : "Real time: messages are too fast to see.";
}
