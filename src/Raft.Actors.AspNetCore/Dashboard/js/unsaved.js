// Text that was typed and not saved. It is dropped only after a question, and outlasts the end of a login.
import { confirmed } from "./confirm.js";

const key = `raft-draft ${location.pathname}`;

class Unsaved {
  #draft = () => null;

  constructor() {
    addEventListener("beforeunload", event => this.#draft() && event.preventDefault());
  }

  /** Takes a function that returns the draft, or null while nothing would be lost. */
  watch(draft) {
    this.#draft = draft;
  }

  async mayDrop() {
    const text = "The editor has changes that are not saved.";
    return !this.#draft() || confirmed("Discard your changes?", text, "Discard changes", { destroys: true });
  }

  /** Lets the page be left without a further question. */
  letGo() {
    this.#draft = () => null;
  }

  /** Keeps the draft in this tab, for the page that is about to be loaded. */
  keep() {
    const draft = this.#draft();
    if (!draft) return;
    try {
      sessionStorage.setItem(key, JSON.stringify(draft));
      this.letGo();
    } catch {
      // It is too large, so the browser asks before it leaves the page.
    }
  }

  /** Returns the draft that was kept, once, if `mayHave` accepts it; otherwise null. */
  takeKept(mayHave) {
    const draft = JSON.parse(sessionStorage.getItem(key));
    if (!draft || !mayHave(draft)) return null;
    sessionStorage.removeItem(key);
    return draft;
  }
}

export const unsaved = new Unsaved();
