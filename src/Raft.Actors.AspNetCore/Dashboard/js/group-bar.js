// Names the group whose nodes and log the page shows, and links the same view of the others.
import { addressOf } from "./address.js";
import { byId, make, mark, refill, say } from "./dom.js";
import { views } from "./views.js";

/** With more groups than this, the overview is the place to find one. */
const maxLinks = 12;

/** Returns a link to a view of a group. The page loads anew for it, because all its requests name the group. */
export const linkToGroup = (name, defaultGroup, view) => make("a", {
  href: `${name === defaultGroup ? "./" : `?group=${encodeURIComponent(name)}`}${addressOf(view)}`,
  textContent: name,
});

export class GroupBar {
  #groups = null;

  constructor() {
    views.addEventListener("change", () => this.#groups && this.#draw());
  }

  /** Takes the `shown` group, whether it `isKnown`, the `defaultGroup`, and the `names` that the page can show. */
  take(groups) {
    this.#groups = groups;
    this.#draw();
  }

  #draw() {
    const { shown, isKnown, defaultGroup, names } = this.#groups;
    byId("group-bar").hidden = !shown;
    say(byId("shown-group"), isKnown ? `Group ${shown}` : `There is no group ${shown}`);
    byId("other-groups").hidden = !names.some(name => name !== shown);
    const view = views.current.name === "log" ? "log" : "nodes";
    const links = names.length > maxLinks
      ? [make("a", { href: addressOf("overview"), textContent: `All ${names.length.toLocaleString("en")} groups` })]
      : names.map(name => linkToGroup(name, defaultGroup, view));
    for (const link of links) mark(link, "aria-current", link.textContent === shown ? "true" : null);
    refill(byId("other-groups"), links);
  }
}
