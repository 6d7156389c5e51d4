// A list of buttons that changes while somebody uses it.
import { make, renew, say } from "./dom.js";

export class ChoiceList {
  /** The list in a region that scrolls. */
  element;
  #list;
  #empty;

  /** Calls `onChoose` with the id of the chosen item. `after` follows the list. */
  constructor(id, label, onChoose, ...after) {
    this.#list = make("ul", { id, className: "keys" });
    this.#list.onclick = ({ target }) => target.closest("button") && onChoose(target.closest("button").dataset.id);
    this.#empty = make("p", { id: `no-${id}`, className: "empty" });
    this.element = make("div", { className: "scroll", role: "region", "aria-label": label, tabIndex: 0 },
      this.#list, this.#empty, ...after);
  }

  /** Shows items with `id`, `name`, `about` and, in a list with a selection, `isChosen`; or a text if there are none. */
  show(items, otherwise) {
    const focused = this.#list.contains(document.activeElement) ? document.activeElement.dataset.id : null;
    renew(this.#list, items.map(({ id, name, about = "", isChosen }) => make("li", {},
      make("button", { type: "button", "data-id": id, ...(isChosen === undefined ? {} : { "aria-pressed": isChosen }) },
        make("span", { className: "key-name", textContent: name }),
        make("span", { className: "aside", textContent: about })))));
    this.#empty.hidden = items.length > 0;
    say(this.#empty, otherwise);
    if (focused === null) return;
    const same = [...this.#list.querySelectorAll("button")].find(button => button.dataset.id === focused);
    (same ?? this.element).focus({ preventScroll: true });
  }
}
