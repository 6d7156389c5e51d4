// Writes that can be sent again if their answer is lost, and still happen once.
import { Problem, send } from "./api.js";
import { hexOf } from "./bytes.js";

/** Answers that say what became of the write itself, and not only of one attempt. */
const outcomes = [400, 404, 412];

/** The writes of one form. The same write gets the same idempotency key until its outcome is known. */
export class Repeatable {
  #unanswered = null;

  /** Returns the JSON of the answer. Throws a Problem, which `isUnknown` if the write may have happened. */
  async send(method, path, { body, headers }) {
    const write = JSON.stringify([method, path, headers, body instanceof Uint8Array ? hexOf(body) : body]);
    const isRepeated = this.#unanswered?.write === write;
    const key = isRepeated ? this.#unanswered.key : crypto.getRandomValues(new Uint32Array(4)).join("-");
    this.#unanswered = null;
    try {
      return await (await send(method, path, { body, headers: { ...headers, "Idempotency-Key": key } })).json();
    } catch (e) {
      if (e instanceof Problem && !e.isUnknown && (!isRepeated || outcomes.includes(e.status))) throw e;
      this.#unanswered = { write, key };
      throw Problem.unknown("No answer came, so it is unknown whether this was done. Repeat it unchanged: it happens only once.");
    }
  }
}
