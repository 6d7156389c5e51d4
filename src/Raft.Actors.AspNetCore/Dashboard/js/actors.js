// The search for replicated actors by kind and name. The address says which kind and which actor are open.
import { showActors } from "./actor-links.js";
import { ActorPanel } from "./actor-panel.js";
import { get } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, refill, say } from "./dom.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 3000;
const page = 50;

export class Actors {
  #panel = new ActorPanel();
  #kinds = [];
  /** The kind in the address, which may come before the kinds do; and the one that is listed. */
  #wanted = null;
  #kind = null;
  #found = [];
  #next = null;
  #asked = 0;

  start() {
    byId("find-actor").addEventListener("submit", event => event.preventDefault());
    byId("actor-kind").addEventListener("change", ({ target }) => {
      views.select("actors", target.value);
      this.#open(target.value, "");
    });
    byId("actor-prefix").addEventListener("input", () => this.#find());
    byId("more-actors").addEventListener("click", () => this.#more());
    byId("actors").hidden = false;
    views.onAddress("actors", ([kind, ...name]) => this.#open(kind, name.join("/")));
    poll(() => views.shows("actors"), () => this.#refresh(), pause);
  }

  takeKinds(kinds) {
    this.#kinds = kinds.map(({ kind }) => kind);
    refill(byId("actor-kind"), this.#kinds.map(kind => make("option", { value: kind, textContent: kind })));
    this.#chooseKind();
  }

  async #refresh() {
    await Promise.all([this.#find(), this.#panel.refresh()]);
  }

  #open(kind, name) {
    this.#wanted = kind;
    if (name) this.#panel.open(kind, name);
    else this.#panel.close();
    this.#chooseKind();
    this.#draw();
  }

  #chooseKind() {
    const kind = this.#kinds.includes(this.#wanted) ? this.#wanted : this.#kinds[0] ?? null;
    byId("actor-kind").value = kind ?? "";
    if (kind === this.#kind) return;
    [this.#kind, this.#found, this.#next] = [kind, [], null];
    this.#draw();
    if (views.shows("actors")) this.#find();
  }

  /** Reads as many actors as are shown. Of several concurrent requests only the newest counts. */
  #find() {
    return this.#ask([], Math.min(Math.max(page, this.#found.length), 1000));
  }

  #more() {
    return this.#ask(this.#found, page, { after: this.#next });
  }

  async #ask(before, limit, from = {}) {
    const asked = ++this.#asked;
    const kind = this.#kind;
    const prefix = byId("actor-prefix").value;
    if (!kind) return;
    let silent;
    try {
      const query = new URLSearchParams({ prefix, limit, partial: true, ...from });
      const answer = await get(`kinds/${encodeURIComponent(kind)}?${query}`);
      if (asked !== this.#asked) return;
      this.#found = [...before, ...answer.actors];
      this.#next = answer.next;
      silent = answer.silentGroups;
      say(byId("no-actors"), silent ? `The list is incomplete: there is no response from ${silent.join(", ")}.`
        : prefix ? `No ${kind} has a name that starts with “${prefix}”.` : `There is no ${kind} yet.`);
    } catch (e) {
      say(byId("no-actors"), e.message);
    }
    byId("no-actors").hidden = this.#found.length > 0 && !silent;
    this.#draw();
  }

  #draw() {
    const kind = this.#kind;
    byId("more-actors").hidden = this.#next === null;
    showActors(byId("actor-list"), this.#found.map(({ name, group, bytes }) =>
      ({ kind, name, label: name, about: `${sizeOf(bytes)}, ${group}`, isOpen: this.#panel.shows(kind, name) })));
  }
}
