// The line that says how an action has ended.
import { make, say } from "./dom.js";

export class AnswerLine {
  element;
  #isBusy = false;

  constructor(id) {
    this.element = make("p", { id, className: "answer", role: "status" });
  }

  say(text, isProblem = false) {
    this.element.classList.toggle("problem", isProblem);
    say(this.element, text);
  }

  /** Shows the text that an action returns, or its problem. A second click while it runs does nothing. */
  async try(action) {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.say("…");
    try {
      this.say(await action() ?? "");
    } catch (e) {
      this.say(e.message, true);
    }
    this.#isBusy = false;
  }
}
