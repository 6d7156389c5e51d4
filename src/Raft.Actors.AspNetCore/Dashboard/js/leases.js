// The leases of the store: their remaining time and their keys.
import { AnswerLine } from "./answer-line.js";
import { countOf, shownKey } from "./bytes.js";
import { ChoiceList } from "./choice-list.js";
import { confirmed } from "./confirm.js";
import { button, byId, labelled, make, say, textField } from "./dom.js";
import { getLease, grantLease, keepAlive, listLeases, revokeLease } from "./store-api.js";
import { durationOf, nodeClock } from "./time.js";
import { views } from "./views.js";

const page = 50;
const maxShown = 1000;
const maxKeys = 100;
const pause = 1000;

const aboutOf = ({ remainingMs, ttlMs, keyCount }) =>
  `${durationOf(remainingMs)} of ${durationOf(ttlMs)} left, ${countOf(keyCount)}`;

export class Leases {
  #onChange;
  #missing;
  #shown = page;
  #asked = 0;
  #timer = 0;
  /** The id of the open lease, or null; and what was last read of it, or null if it has ended. */
  #id = null;
  #lease = null;
  #answer = new AnswerLine("lease-answer");
  #count = make("p", { id: "lease-count", className: "aside" });
  #more = button("More leases", () => this.#showMore(), { hidden: true });
  #list = new ChoiceList("lease-list", "List of leases", id => this.#choose(Number(id)), this.#more);
  #title = make("h3", { id: "lease-title", tabIndex: -1, hidden: true });
  #about = make("p", { id: "lease-about", className: "empty", textContent: "Select a lease to see its keys." });
  #keys;
  #buttons = make("div", { className: "buttons writes", hidden: true },
    button("Keep alive", () => this.#act(() => this.#keepAlive())),
    button("Revoke …", () => this.#act(() => this.#revoke()), { className: "danger" }));

  /** Calls `openKey` with a chosen key, and `onChange` after an action. */
  constructor({ isLimited, openKey, onChange }) {
    this.#missing = isLimited ? "It has ended, or is not within this token's prefixes." : "It has ended.";
    this.#onChange = onChange;
    this.#keys = new ChoiceList("lease-keys", "Keys of the lease", openKey);
    this.#keys.element.hidden = true;
    const time = textField({ id: "lease-ttl", value: "60s", required: true });
    const grant = make("form", { className: "filter writes" },
      ...labelled("Time to live of a new lease", time), make("button", { textContent: "Grant" }));
    grant.onsubmit = event => {
      event.preventDefault();
      this.#act(() => this.#grant(time.value));
    };
    byId("leases").append(
      make("div", { className: "panel-head" }, make("h2", { id: "leases-title", textContent: "Leases" }), this.#count),
      make("div", { className: "store-columns" },
        make("div", {}, grant, this.#list.element),
        make("div", { className: "details" }, this.#title, this.#about, this.#keys.element, this.#buttons)),
      this.#answer.element);
    byId("leases").hidden = false;
    this.#list.show([], "Leases can be read once there is a leader.");
  }

  /** Opens a lease that another panel names. */
  open(id) {
    this.#choose(id);
    this.#title.focus();
  }

  /** Keep-alives commit nothing, so this goes on every second while there are leases. Only the newest request counts. */
  async read() {
    const asked = ++this.#asked;
    clearTimeout(this.#timer);
    if (!views.shows("leases")) return;
    const isOver = await this.#show(() => asked === this.#asked);
    if (asked === this.#asked && !isOver) this.#timer = setTimeout(() => this.read(), pause);
  }

  /** Returns whether there is no lease to follow. */
  async #show(isNewest) {
    try {
      // Only the leader knows the time, and asking it would add heartbeats to the picture.
      if (nodeClock.isSlow) throw new Error("Leases are shown only in real time.");
      const { leases, more } = await listLeases(this.#shown);
      const mayExist = this.#id !== null && (more || leases.some(({ id }) => id === this.#id));
      const lease = mayExist ? await getLease(this.#id, maxKeys) : null;
      if (isNewest()) this.#draw(leases, more, lease);
      return leases.length === 0 && !more;
    } catch (e) {
      if (isNewest()) this.#fail(e.message);

      // A group of an earlier release has no leases until it is upgraded, which commits something.
      return e.status === 400;
    }
  }

  #fail(problem) {
    this.#list.show([], problem);
    this.#more.hidden = true;
    say(this.#count, "");
    if (this.#id !== null) say(this.#about, "Its remaining time is unknown at the moment.");
  }

  #draw(leases, more, lease) {
    const items = leases.map(one =>
      ({ id: one.id, name: `Lease ${one.id}`, about: aboutOf(one), isChosen: one.id === this.#id }));
    this.#list.show(items, "There are no leases. A lease deletes its keys unless it is kept alive.");
    this.#more.hidden = !more || this.#shown >= maxShown;
    const count = leases.length.toLocaleString("en");
    say(this.#count, more ? `the oldest ${count}` : leases.length === 1 ? "1 lease" : leases.length ? `${count} leases` : "");
    if (this.#id === null) return;

    this.#lease = lease;
    if (lease === null && this.#buttons.contains(document.activeElement)) this.#title.focus({ preventScroll: true });
    this.#buttons.hidden = lease === null;
    this.#keys.element.hidden = !lease?.keys.length;
    this.#keys.show((lease?.keys ?? []).map(key => ({ id: key, name: shownKey(key) })), "");
    const rest = lease && lease.keys.length < lease.keyCount ? `; the first ${lease.keys.length} are shown` : "";
    say(this.#about, lease ? `${aboutOf(lease)}${rest}.` : this.#missing);
  }

  #choose(id) {
    this.#id = id;
    this.#lease = null;
    say(this.#title, `Lease ${id}`);
    say(this.#about, "…");
    this.#title.hidden = false;
    this.#buttons.hidden = this.#keys.element.hidden = true;
    this.read();
  }

  #showMore() {
    this.#shown += page;
    this.read();
  }

  async #act(action) {
    await this.#answer.try(action);
    this.#onChange();
  }

  async #grant(time) {
    const { id, isRepeated } = await grantLease(time);
    this.#choose(id);

    // If the lease can't be read, its details say so.
    const hasEnded = isRepeated && await getLease(id, 1).then(lease => lease === null, () => false);
    return hasEnded ? `Lease ${id} was granted earlier, and has ended since.` : `Lease ${id} was granted.`;
  }

  async #keepAlive() {
    const { id } = this.#lease;
    await keepAlive(id);
    return `Lease ${id} has its whole time to live again.`;
  }

  async #revoke() {
    const { id, keyCount } = this.#lease;
    const warning = "This deletes its keys and releases its locks, although their holder may still be at work. It now has "
      + `${countOf(keyCount)}. This can't be undone.`;
    if (!await confirmed(`Revoke lease ${id}?`, warning, "Revoke lease", { destroys: true })) return "";
    await revokeLease(id);
    return `Lease ${id} was revoked.`;
  }
}
