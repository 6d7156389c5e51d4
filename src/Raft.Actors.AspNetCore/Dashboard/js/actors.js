// The search for replicated actors by kind, name and index. The address says which kind and which actor are open.
import { showActors } from "./actor-links.js";
import { ActorPanel } from "./actor-panel.js";
import { get, parseAsWritten, send } from "./api.js";
import { sizeOf } from "./bytes.js";
import { byId, make, refill, say } from "./dom.js";
import { IndexSearch, summaryOf } from "./index-search.js";
import { PagedList, troubleOf } from "./paged-list.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 3000;
const maxPage = 1000;

export class Actors {
  #panel = new ActorPanel();
  #list = new PagedList({
    name: "actors",
    defaults: { prefix: "", ...IndexSearch.none },
    fields: { prefix: byId("actor-prefix") },
    more: byId("more-actors"),
    readPage: (filter, after, count) => this.#readPage(filter, after, count),
    draw: () => this.#draw(),
    isSlow: () => this.#search.index !== null,
    onAddress: () => this.#search.show(),
  });
  #search = new IndexSearch(this.#list);
  #kinds = [];
  /** The kind in the address, which may come before the kinds do; and the one that is listed. */
  #wanted = null;
  #kind = null;
  /** Whether the list has become another one while nobody saw it. */
  #isAnother = false;

  start() {
    byId("find-actor").addEventListener("submit", event => event.preventDefault());
    byId("actor-kind").addEventListener("change", ({ target }) => {
      views.select("actors", target.value);
      this.#open(target.value, "");
    });
    this.#search.start();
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
    await Promise.all([this.#search.index ? null : this.#list.read(), this.#panel.refresh()]);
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
    if (this.#search.offer(kind, indexes) || kind !== this.#kind) this.#isAnother = true;
    this.#kind = kind;
    if (!this.#isAnother || !views.shows("actors")) return;
    this.#isAnother = false;
    this.#list.restart();
  }

  async #readPage({ prefix }, after, count) {
    const parameters = { prefix, after: after ?? "", limit: Math.min(count, maxPage) };
    if (!this.#kind) return { items: [], next: null };
    return this.#search.index ? this.#match(this.#kind, parameters) : this.#byName(this.#kind, parameters);
  }

  async #byName(kind, parameters) {
    const query = new URLSearchParams({ ...parameters, partial: true });
    const { actors, next, silentGroups } = await get(`kinds/${encodeURIComponent(kind)}?${query}`);
    const items = actors.map(({ name, group, bytes }) => ({ kind, name, about: `${sizeOf(bytes)}, ${group}` }));
    return { items, next, trouble: troubleOf(silentGroups) };
  }

  async #match(kind, parameters) {
    const { name: index } = this.#search.index;
    if (this.#search.isBuilding) throw new Error(`The index ${index} is being built. The search runs when it is complete.`);
    const query = new URLSearchParams([...this.#search.parameters, ...Object.entries(parameters)]);
    const answer = await send("GET", `kinds/${encodeURIComponent(kind)}/search?${query}`);
    const { actors, next } = parseAsWritten(await answer.text());
    return { items: actors.map(one => ({ kind, name: one.name, about: summaryOf(one, index) })), next };
  }

  #draw() {
    const { shown, hasMore, isRead, trouble } = this.#list;
    const count = shown.length.toLocaleString("en");
    say(byId("no-actors"), trouble ?? this.#ifNone());
    byId("no-actors").hidden = shown.length > 0 && !trouble;
    say(byId("match-count"),
      trouble ? "" : !isRead ? "Searching …" : hasMore ? `The first ${count} are shown.` : `Found: ${count}`);
    byId("actor-list").classList.toggle("has-states", this.#search.index !== null);
    showActors(byId("actor-list"), shown.map(({ kind, name, about }) =>
      ({ kind, name, label: name, about, isOpen: this.#panel.shows(kind, name) })));
  }

  #ifNone() {
    const [kind, { prefix }] = [this.#kind, this.#list.filter];
    if (!kind || !this.#list.isRead) return "";
    if (this.#search.index) return `No ${kind} matches.`;
    return prefix ? `No ${kind} has a name that starts with “${prefix}”.` : `There is no ${kind} yet.`;
  }
}
