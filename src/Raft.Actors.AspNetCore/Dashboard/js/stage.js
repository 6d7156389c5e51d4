// The picture of the network: the nodes in a circle, their links, and the messages on their way.
import { conditionOf } from "./cluster.js";
import { animate, Countdown, stillness } from "./countdown.js";
import { byId, makeSvg, mark, refill, say } from "./dom.js";
import { isLost, signs } from "./message-list.js";
import { nodeClock } from "./time.js";
import { views } from "./views.js";

/** As in the viewBox of the picture. */
const width = 400;
const height = 320;

/** Messages keep to the right of their link, so that two directions don't cover each other. */
const lane = 10;

const translate = ({ x, y }) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;

/** A node in the picture. Its countdown runs around it. */
class Figure {
  element = makeSvg("g");
  countdown = new Countdown();
  #term = makeSvg("text", { class: "figure-term", y: 13 });
  #word;

  constructor(nodeId, place, radius) {
    this.place = place;
    this.radius = radius;
    this.#word = makeSvg("text", { class: "figure-word", y: place.y < height / 2 ? -radius - 5 : radius + 13 });
    const box = { class: "figure-ring", x: -radius, y: -radius, width: 2 * radius, height: 2 * radius };
    for (const [name, value] of Object.entries(box)) mark(this.countdown.element, name, value);
    mark(this.element, "transform", translate(place));
    this.element.append(this.countdown.element, makeSvg("circle", { class: "figure-body", r: radius * .8 }),
      makeSvg("text", { class: "figure-name", y: 0 }, nodeId), this.#term, this.#word);
  }

  draw(cluster, node) {
    const { look, word } = conditionOf(cluster, node);
    const isAsking = cluster.isUp(node) && node.status.preVoteRounds > 0;
    mark(this.element, "class", `figure is-${look}`);
    say(this.#term, `term ${cluster.lastStatus(node.nodeId)?.term ?? "?"}`);
    say(this.#word, look === "leader" ? "★ leader" : isAsking ? "asks for votes" : word.split(/,| of /)[0]);
    this.countdown.take(cluster, node);
  }
}

export class Stage {
  #cluster;
  #figures = new Map();
  #dots = new Map();

  constructor(cluster) {
    this.#cluster = cluster;
    animate(() => (views.shows("network") ? [...this.#figures.values()].map(figure => figure.countdown) : []));
  }

  drawNodes() {
    const { nodes } = this.#cluster;
    const names = nodes.map(node => node.nodeId);
    if (names.join() !== [...this.#figures.keys()].join()) {
      this.#figures = new Map(names.map((name, i) => [name, figureAt(name, i, names.length)]));
      byId("stage-nodes").replaceChildren(...[...this.#figures.values()].map(figure => figure.element));
    }
    for (const node of nodes) this.#figures.get(node.nodeId).draw(this.#cluster, node);
    refill(byId("stage-links"), names.flatMap((a, i) => names.slice(i + 1).map(b => this.#link(a, b))));
  }

  drawMessages(messages) {
    for (const [id, dot] of this.#dots) {
      if (messages.some(message => message.id === id)) continue;
      dot.remove();
      this.#dots.delete(id);
    }
    for (const message of messages) {
      const [from, to] = [message.from, message.to].map(name => this.#figures.get(name));
      if (!from || !to) continue;
      if (!this.#dots.has(message.id)) this.#dots.set(message.id, byId("stage-messages").appendChild(dotOf(message, from, to)));
      const dot = this.#dots.get(message.id);
      const flown = stillness.matches ? .5 : (nodeClock.now - message.sentAt) / (message.arrivesAt - message.sentAt);
      const end = this.#cluster.isCut(message.from, message.to) ? .5 : 1;
      mark(dot, "transform", translate(between(from, to, Math.min(Math.max(flown, 0), end))));
      dot.classList.toggle("is-lost", isLost(this.#cluster, message));
    }
  }

  #link(a, b) {
    const [from, to] = [a, b].map(name => this.#figures.get(name).place);
    return makeSvg("line", { class: this.#cluster.isCut(a, b) ? "is-cut" : "", x1: from.x, y1: from.y, x2: to.x, y2: to.y });
  }
}

/** The first node is at the top, and the circle is stretched until the lowest nodes reach the bottom. */
function figureAt(name, i, count) {
  const radius = count > 5 ? 28 : 36;
  const margin = radius + 18;
  const angleOf = n => 2 * Math.PI * n / count;
  const depth = count === 1 ? .5 : (1 - Math.cos(angleOf(i))) / (1 - Math.cos(angleOf(Math.floor(count / 2))));
  const place = { x: width / 2 + (width / 2 - margin) * Math.sin(angleOf(i)), y: margin + (height - 2 * margin) * depth };
  return new Figure(name, place, radius);
}

const directionOf = (from, to) => Math.atan2(to.place.y - from.place.y, to.place.x - from.place.x);

/** The place of a message that has flown a part of its way, from the edge of one node to that of the other. */
function between(from, to, part) {
  const way = from.radius + part * (Math.hypot(to.place.x - from.place.x, to.place.y - from.place.y) - 2 * from.radius);
  const [cos, sin] = [Math.cos(directionOf(from, to)), Math.sin(directionOf(from, to))];
  return { x: from.place.x + way * cos - lane * sin, y: from.place.y + way * sin + lane * cos };
}

/** A drop whose tip points at the receiver. */
const dotOf = ({ kind, name, text }, from, to) => makeSvg("g", { class: `dot is-${kind}` },
  makeSvg("title", {}, `${name}: ${text}`),
  makeSvg("path", { d: "M17 0L6 8A10 10 0 1 1 6 -8Z", transform: `rotate(${directionOf(from, to) * 180 / Math.PI})` }),
  makeSvg("text", { y: 4.5 }, signs[kind]));
