// The locks and elections of the store: who holds each, and who waits.
import { briefOf, shownKey } from "./bytes.js";
import { ChoiceList } from "./choice-list.js";
import { button, byId, labelled, make, renew, say, tableOf, textField } from "./dom.js";
import { getContenders, listLocks } from "./store-api.js";
import { views } from "./views.js";

const page = 50;
const maxShown = 1000;
const maxContenders = 100;
const invitation = "Select a lock to see who holds it and who waits.";

export class Locks {
  #openLease;
  #shown = page;
  #asked = 0;
  /** The name of the open lock; null for none. */
  #name = null;
  #prefix = textField({ id: "lock-prefix", type: "search" });
  #count = make("p", { id: "lock-count", className: "aside" });
  #more = button("More locks", () => this.#ask(this.#shown + page), { hidden: true });
  #list = new ChoiceList("lock-list", "List of locks", name => this.#choose(name), this.#more);
  #title = make("h3", { id: "lock-title", className: "key-name", tabIndex: -1, hidden: true });
  #about = make("p", { id: "lock-about", className: "empty", textContent: invitation });
  #table = tableOf("contenders", "Holder and waiters, in order", ["Place", "Lease", "#Fencing token", "Value"]);

  /** Calls `openLease` with the id of a chosen lease. */
  constructor({ firstPrefix, openLease }) {
    this.#prefix.value = firstPrefix;
    this.#prefix.oninput = () => this.#ask(page);
    this.#table.element.hidden = true;
    this.#openLease = openLease;
    const title = make("h2", { id: "locks-title", textContent: "Locks and elections" });
    const filter = make("div", { className: "filter" }, ...labelled("Locks that start with", this.#prefix));
    byId("locks").append(
      make("div", { className: "panel-head" }, title, this.#count),
      make("div", { className: "store-columns" },
        make("div", {}, filter, this.#list.element),
        make("div", { className: "details" }, this.#title, this.#about, this.#table.element)));
    byId("locks").hidden = false;
    this.#list.show([], "Locks can be read once there is a leader.");
  }

  /** Shows the lock of an address, or null for none. */
  follow(name) {
    if (name !== this.#name) this.#open(name);
  }

  /** Of several concurrent requests only the newest counts. */
  async read() {
    const asked = ++this.#asked;
    const prefix = this.#prefix.value;
    try {
      const found = await listLocks(prefix, this.#shown);
      const queue = this.#name === null ? null : await getContenders(this.#name);
      if (asked !== this.#asked) return;
      this.#drawList(found, prefix ? `No lock that starts with “${prefix}” is held.` : "No lock is held.");
      if (queue) this.#drawQueue(queue);
    } catch (e) {
      if (asked !== this.#asked) return;
      this.#drawList({ locks: [], more: false }, e.message);
      this.#table.element.hidden = true;
      if (this.#name !== null) say(this.#about, "Its holder is unknown at the moment.");
    }
  }

  #ask(shown) {
    this.#shown = shown;
    this.read();
  }

  #choose(name) {
    views.select("locks", name);
    this.#open(name);
  }

  #open(name) {
    this.#name = name;
    say(this.#title, shownKey(name ?? ""));
    say(this.#about, name === null ? invitation : "…");
    this.#title.hidden = name === null;
    this.#table.element.hidden = true;
    this.read();
  }

  #drawList({ locks, more }, otherwise) {
    this.#list.show(locks.map(({ name, holder, waiters }) => ({
      id: name,
      name: shownKey(name),
      about: `lease ${holder.lease}, ${waiters.toLocaleString("en")} waiting`,
      isChosen: name === this.#name,
    })), otherwise);
    this.#more.hidden = !more || this.#shown >= maxShown;
    const count = locks.length.toLocaleString("en");
    say(this.#count, more ? `the first ${count}` : locks.length ? `${count} held` : "");
  }

  #drawQueue({ contenders, more }) {
    const rest = contenders.length > maxContenders ? `; the first ${maxContenders - 1} are shown` : "";
    const waiters = `${more ? "more than " : ""}${(contenders.length - 1).toLocaleString("en")}`;
    const [holder] = contenders;
    say(this.#about, holder ? `Lease ${holder.lease} holds it, with ${waiters} waiting${rest}.` : "It is free.");
    this.#table.element.hidden = !holder;
    const focused = this.#table.rows.contains(document.activeElement) ? document.activeElement.textContent : null;
    renew(this.#table.rows, contenders.slice(0, maxContenders).map((one, place) => rowOf(one, place, this.#openLease)));
    if (focused === null) return;
    const same = [...this.#table.rows.querySelectorAll("button")].find(({ textContent }) => textContent === focused);
    (same ?? this.#title).focus({ preventScroll: true });
  }
}

const rowOf = ({ lease, fencingToken, value }, place, openLease) => make("tr", {},
  make("th", { scope: "row", textContent: place === 0 ? "Holder" : `Waiter ${place}` }),
  make("td", {}, button(lease, () => openLease(lease), { "aria-label": `Show lease ${lease}` })),
  make("td", { className: "number", textContent: fencingToken }),
  make("td", { className: "value", textContent: briefOf(value) }));
