// All that is unfinished: typed text, and actions whose outcome is unknown. The page is left only after a question while there
// is any, and it outlasts the end of a login.
import { confirmed } from "./confirm.js";

const keyOf = name => `raft-draft ${name} ${location.pathname}`;

class Unsaved {
  /** The `warning` and the `draft` of each part of the page, by its name. */
  #parts = new Map();

  constructor() {
    addEventListener("beforeunload", event => this.#unfinished().length > 0 && event.preventDefault());
  }

  /** Takes a sentence about what would be lost, and a function that returns it for JSON, or null while there is nothing. */
  watch(name, warning, draft) {
    this.#parts.set(name, { warning, draft });
  }

  /** Asks whether the draft of one part may be dropped; without a name, those of all. */
  async mayDrop(only = null) {
    const warnings = new Set(this.#unfinished().filter(({ name }) => name === (only ?? name)).map(({ warning }) => warning));
    return warnings.size === 0
      || confirmed("Discard your changes?", [...warnings].join(" "), "Discard changes", { destroys: true });
  }

  /** Lets the page be left without a further question. */
  letGo() {
    this.#parts.clear();
  }

  /** Keeps the drafts in this tab, for the page that is about to be loaded. */
  keep() {
    for (const { name, draft } of this.#unfinished()) {
      try {
        sessionStorage.setItem(keyOf(name), JSON.stringify(draft));
        this.#parts.delete(name);
      } catch {
        // It is too large, so the browser asks before it leaves the page.
      }
    }
  }

  /** Returns the draft that was kept, once, if `mayHave` accepts it; otherwise null. */
  takeKept(name, mayHave = () => true) {
    const draft = JSON.parse(sessionStorage.getItem(keyOf(name)));
    if (!draft || !mayHave(draft)) return null;
    sessionStorage.removeItem(keyOf(name));
    return draft;
  }

  #unfinished() {
    return [...this.#parts].map(([name, { warning, draft }]) => ({ name, warning, draft: draft() })).filter(part => part.draft);
  }
}

export const unsaved = new Unsaved();
