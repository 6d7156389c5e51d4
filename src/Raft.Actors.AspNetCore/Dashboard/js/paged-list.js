// The filter of a list, and how much of it is shown. Both are in the address, as in ?keys.prefix=shop&keys.shown=100, so they
// outlast a refresh and a reload. They are in its query, which every link to another fragment keeps.

const page = 50;
/** An address must not make the page read without end. */
const maxShownAtFirst = 20_000;

export class PagedList {
  /** The texts of the filter by their names. */
  filter;
  /** All that were read, which may be more than are shown. */
  items = [];
  /** The cursor after the items; null if they are all. */
  next = null;
  isRead = false;
  /** Why the items are out of date or incomplete; null if they are not. */
  trouble = null;
  #options;
  #shown;
  #asked = 0;
  /** The answers to all requests up to this one are out of date. */
  #taken = 0;
  /** Whether the items are those of another filter. */
  #isOfFormer = false;

  /**
   * `defaults` has the parts of the filter, `fields` the elements of those that the user edits directly, and `more` is the button
   * for the next page. `readPage(filter, cursor, count)` returns `items`, `next`, and perhaps `trouble`. Calls `draw` after each
   * answer, and `onAddress` when the browser has gone to another filter.
   */
  constructor(options) {
    this.#options = options;
    [this.filter, this.#shown] = this.#inAddress();
    this.showFilter();
    for (const [part, field] of Object.entries(options.fields))
      field.addEventListener("input", () => this.filterBy({ [part]: field.value }));
    options.more.hidden = true;
    options.more.addEventListener("click", () => this.#showMore());
    addEventListener("popstate", () => this.#follow());
  }

  get shown() {
    return this.items.slice(0, this.#shown);
  }

  get hasMore() {
    return this.next !== null || this.items.length > this.#shown;
  }

  /** Puts the filter into its fields. A choice needs that again when it has got its options. */
  showFilter() {
    for (const [part, field] of Object.entries(this.#options.fields))
      if (field.value !== this.filter[part]) field.value = this.filter[part];
  }

  /** Changes parts of the filter, and begins with the first page. */
  filterBy(changes) {
    [this.filter, this.#shown] = [{ ...this.filter, ...changes }, page];
    this.showFilter();
    this.#toAddress();
    return this.restart();
  }

  /** Reads a list that has become another one. The former items stay until its answer, unless that `isSlow()`. */
  restart() {
    [this.#taken, this.#isOfFormer] = [this.#asked, true];
    if (this.#options.isSlow?.()) {
      [this.items, this.next, this.trouble, this.isRead] = [[], null, null, false];
      this.#draw();
    }
    return this.read();
  }

  /** Reads as many items as are shown. If that fails, those that were read before stay. */
  async read() {
    const asked = ++this.#asked;
    const answer = await this.#readPages(asked).catch(e => ({ trouble: e.message }));
    if (asked <= this.#taken) return;
    this.#taken = asked;
    if (answer.items || this.#isOfFormer) [this.items, this.next] = [answer.items ?? [], answer.next ?? null];
    [this.trouble, this.#isOfFormer] = [answer.trouble ?? null, false];
    this.isRead ||= Boolean(answer.items);
    this.#draw();
  }

  #draw() {
    this.#options.more.hidden = !this.hasMore;
    this.#options.draw();
  }

  async #readPages(asked) {
    const all = { items: [], next: null };
    do {
      const { items, next, trouble } = await this.#options.readPage(this.filter, all.next, this.#shown - all.items.length);
      Object.assign(all, { items: [...all.items, ...items], next, trouble: trouble ?? all.trouble });
    } while (all.next !== null && all.items.length < this.#shown && asked > this.#taken);
    return all;
  }

  #showMore() {
    this.#shown += page;
    this.#toAddress();
    this.read();
  }

  #follow() {
    const [filter, shown] = this.#inAddress();
    if (JSON.stringify([filter, shown]) === JSON.stringify([this.filter, this.#shown])) return;
    [this.filter, this.#shown] = [filter, shown];
    this.showFilter();
    this.#options.onAddress?.();
    this.restart();
  }

  #inAddress() {
    const { name, defaults } = this.#options;
    const query = new URLSearchParams(location.search);
    const filter = Object.entries(defaults).map(([part, standard]) => [part, query.get(`${name}.${part}`) ?? standard]);
    const shown = Number.parseInt(query.get(`${name}.shown`), 10) || page;
    return [Object.fromEntries(filter), Math.min(Math.max(shown, page), maxShownAtFirst)];
  }

  #toAddress() {
    const { name, defaults } = this.#options;
    const address = new URL(location.href);
    for (const [part, value] of Object.entries({ ...this.filter, shown: this.#shown })) {
      if (value === (defaults[part] ?? page)) address.searchParams.delete(`${name}.${part}`);
      else address.searchParams.set(`${name}.${part}`, value);
    }
    history.replaceState(history.state, "", address);
  }
}

/** Returns the trouble of a page that lacks the items of some groups. */
export const troubleOf = silentGroups =>
  silentGroups && `The list is incomplete: there is no response from ${silentGroups.join(", ")}.`;
