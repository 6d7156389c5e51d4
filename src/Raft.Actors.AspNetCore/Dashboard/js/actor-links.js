// A list of links to actors that changes while somebody uses it.
import { addressOf } from "./address.js";
import { make, renew } from "./dom.js";

/** Shows actors with `kind`, `name`, `label`, `about` and, for the one that is open, `isOpen`. */
export function showActors(list, actors) {
  const focused = list.contains(document.activeElement) ? document.activeElement.href : null;
  renew(list, actors.map(({ kind, name, label, about, isOpen }) => make("li", {},
    make("a", { href: addressOf("actors", kind, name), ...(isOpen ? { "aria-current": true } : {}) },
      make("span", { className: "key-name", textContent: label }),
      make("span", { className: "aside", textContent: about })))));
  [...list.querySelectorAll("a")].find(link => link.href === focused)?.focus({ preventScroll: true });
}
