// The search for replicated actors by kind, name and index. The address says which kind and which actor are open.
import { showActors } from "./actor-links.js";
import { ActorPanel } from "./actor-panel.js";
import { get, parseAsWritten, send } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, refill, say } from "./dom.js";
import { IndexSearch, summaryOf } from "./index-search.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 3000;
const page = 50;

export class Actors {
  #panel = new ActorPanel();
  #search = new IndexSearch(() => this.#restart());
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
    byId("actor-prefix").addEventListener("input", () => (this.#search.submitted ? this.#restart() : this.#find()));
    this.#search.start();
    byId("more-actors").addEventListener("click", () => this.#more());
    byId("actors").hidden = false;
    views.onAddress("actors", ([kind, ...name]) => this.#open(kind, name.join("/")));
    poll(() => views.shows("actors"), () => this.#refresh(), pause);
  }

  takeKinds(kinds) {
    this.#kinds = kinds;
    refill(byId("actor-kind"), kinds.map(({ kind }) => make("option", { value: kind, textContent: kind })));
    this.#chooseKind();
  }

  /** A search is not repeated: it asks the leader of every group, and its pages would move under the reader. */
  async #refresh() {
    await Promise.all([this.#search.submitted ? null : this.#find(), this.#panel.refresh()]);
  }

  #open(kind, name) {
    this.#wanted = kind;
    if (name) this.#panel.open(kind, name);
    else this.#panel.close();
    this.#chooseKind();
    this.#draw();
  }

  #chooseKind() {
    const { kind = null, indexes = [] } = this.#kinds.find(one => one.kind === this.#wanted) ?? this.#kinds[0] ?? {};
    byId("actor-kind").value = kind ?? "";
    if (kind !== this.#kind) {
      this.#kind = kind;
      this.#search.reset();
      this.#restart();
    }
    this.#search.offer(indexes);
  }

  #restart() {
    [this.#found, this.#next] = [[], null];
    this.#asked += 1;
    say(byId("match-count"), "");
    say(byId("no-actors"), "");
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
    const parameters = { prefix: byId("actor-prefix").value, limit, ...from };
    if (!this.#kind) return;
    const answer = await (this.#search.submitted ? this.#match(parameters) : this.#list(parameters))
      .catch(e => ({ trouble: e.message }));
    if (asked !== this.#asked) return;
    if (answer.actors) [this.#found, this.#next] = [[...before, ...answer.actors], answer.next];
    say(byId("no-actors"), answer.trouble ?? answer.ifNone);
    byId("no-actors").hidden = this.#found.length > 0 && !answer.trouble;
    const count = this.#found.length.toLocaleString("en");
    say(byId("match-count"), answer.trouble ? "" : this.#next === null ? `Found: ${count}` : `The first ${count} are shown.`);
    this.#draw();
  }

  async #list(parameters) {
    const [kind, { prefix }] = [this.#kind, parameters];
    const query = new URLSearchParams({ ...parameters, partial: true });
    const { actors, next, silentGroups } = await get(`kinds/${encodeURIComponent(kind)}?${query}`);
    return {
      actors: actors.map(({ name, group, bytes }) => ({ name, about: `${sizeOf(bytes)}, ${group}` })),
      next,
      trouble: silentGroups && `The list is incomplete: there is no response from ${silentGroups.join(", ")}.`,
      ifNone: prefix ? `No ${kind} has a name that starts with “${prefix}”.` : `There is no ${kind} yet.`,
    };
  }

  async #match(parameters) {
    const [kind, { index, conditions, descending, skipsMember }] = [this.#kind, this.#search.submitted];
    if (skipsMember) return { trouble: "A tuple is searched from its first member: put each “is” before the other conditions." };
    if (this.#search.isBuilding) return { trouble: `The index ${index} is being built. The search runs when it is complete.` };
    const query = new URLSearchParams([...conditions, ...Object.entries({ ...parameters, index, descending })]);
    const answer = await send("GET", `kinds/${encodeURIComponent(kind)}/search?${query}`);
    const { actors, next } = parseAsWritten(await answer.text());
    return { actors: actors.map(one => ({ name: one.name, about: summaryOf(one, index) })), next, ifNone: `No ${kind} matches.` };
  }

  #draw() {
    const kind = this.#kind;
    byId("more-actors").hidden = this.#next === null;
    byId("actor-list").classList.toggle("has-states", this.#search.submitted !== null);
    showActors(byId("actor-list"), this.#found.map(({ name, about }) =>
      ({ kind, name, label: name, about, isOpen: this.#panel.shows(kind, name) })));
  }
}
