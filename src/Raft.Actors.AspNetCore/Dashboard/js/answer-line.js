// The line that says how an action has ended.
import { byId, make, say } from "./dom.js";
import { whileBusy } from "./presses.js";
import { unsaved } from "./unsaved.js";

export class AnswerLine {
  element;

  /** Takes the page's element with this id, or creates one. */
  constructor(id) {
    this.element = byId(id) ?? make("p", { id, className: "answer", role: "status" });
    unsaved.watch(id, "The outcome of an action is unknown.", () => (this.isUnknown ? this.element.textContent : null));
    const message = unsaved.takeKept(id);
    if (message) this.fail({ message, isUnknown: true });
  }

  /** Whether it says that the outcome of the last action is unknown. */
  get isUnknown() {
    return this.element.classList.contains("is-unknown");
  }

  say(text, isProblem = false) {
    this.element.classList.toggle("problem", isProblem);
    this.element.classList.remove("is-unknown");
    say(this.element, text);
  }

  /** Shows what an action has thrown. An unknown outcome is no failure. */
  fail({ message, isUnknown = false }) {
    this.say(message, !isUnknown);
    this.element.classList.toggle("is-unknown", isUnknown);
  }

  /** Runs the action of a press, and shows the text that it returns, or its problem. It gets a function to tell its progress. */
  try(action) {
    return whileBusy(async () => {
      this.say("…");
      try {
        this.say(await action(progress => this.say(`${progress} …`)) ?? "");
      } catch (e) {
        this.fail(e);
      }
    });
  }
}
