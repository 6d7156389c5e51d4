// Shows the view that the address names, and keeps the address and the navigation up to date.
import { addressOf, placeOf } from "./address.js";
import { selectedGroup } from "./api.js";
import { byId, make, mark } from "./dom.js";

/** Dispatches "change" when other panels come into sight: in another view, or when the tab is hidden or shown. */
class Views extends EventTarget {
  /** The view that is shown; null before the start. */
  current = null;
  #list = [];
  #links = new Map();
  #openers = new Map();

  /** Takes the views of view-list.js, and shows the one in the address. */
  start(list) {
    this.#list = list;
    for (const { name, title } of list) this.#links.set(name, make("a", { href: addressOf(name), textContent: title }));
    byId("navigation").append(...this.#links.values());
    byId("navigation").hidden = byId("skip").hidden = false;
    byId("skip").onclick = event => {
      event.preventDefault();
      byId("content").focus();
    };

    // Chrome sends no "hashchange" if the query changes too, as it does with the filter of a list.
    addEventListener("popstate", () => this.#follow());
    document.addEventListener("visibilitychange", () => this.dispatchEvent(new Event("change")));
    this.#follow();
  }

  /** Whether somebody can see a panel. One that nobody sees sends no requests. */
  shows(panel) {
    return !document.hidden && this.current !== null && this.current.panels.includes(panel);
  }

  /** Calls `open` with the parts after the name of a view, whenever the user goes to one of its addresses. */
  onAddress(name, open) {
    this.#openers.set(name, open);
  }

  /** Goes to a view as its link would, but at once, so that the caller can move the focus into it. */
  open(name) {
    if (this.current.name === name) return;
    history.pushState(null, "", this.#links.get(name).hash);
    this.#follow();
  }

  /** Records what the user has selected in a view. Its link leads back there, and so does the address while it is shown. */
  select(name, ...parts) {
    const link = this.#links.get(name);
    const address = addressOf(name, ...parts);
    if (!link || link.getAttribute("href") === address) return;
    link.href = address;
    if (this.current.name === name) history.pushState(null, "", address);
  }

  #follow() {
    const { view: name, parts } = placeOf(location.hash);
    const view = this.#list.find(one => one.name === name) ?? this.#withoutAddress();
    const selected = view.name === name ? parts : [];
    this.#links.get(view.name).href = addressOf(view.name, ...selected);
    if (view !== this.current) this.#show(view);
    this.#openers.get(view.name)?.(selected);
  }

  /** Links from before the views name a panel, as in #leases, or only a group. */
  #withoutAddress() {
    const panel = location.hash.slice(1) || (selectedGroup ? "nodes" : null);
    const named = this.#list.find(view => view.name === panel);
    return named ?? this.#list.find(view => view.panels.includes(panel)) ?? this.#list[0];
  }

  /** The panels are moved, not reordered by styles, so that the Tab key and screen readers follow what the eye sees. */
  #show(view) {
    const isFirst = this.current === null;
    this.current = view;
    document.body.dataset.view = view.name;
    for (const panel of byId("panels").children) panel.classList.toggle("is-in-view", view.panels.includes(panel.id));
    byId("panels").prepend(...view.panels.map(byId));
    for (const [name, link] of this.#links) mark(link, "aria-current", name === view.name ? "page" : null);
    mark(byId("content"), "aria-label", view.title);
    this.dispatchEvent(new Event("change"));
    if (isFirst) return;
    scrollTo(0, 0);

    // The focus may have been in a panel that is gone, and a screen reader announces the view by this move.
    byId("content").focus({ preventScroll: true });
  }
}

export const views = new Views();
