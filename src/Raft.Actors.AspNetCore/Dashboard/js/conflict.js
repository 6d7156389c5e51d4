// The box that compares the editor with what the store has now: both whole values and expiries, with their difference marked.
import { hexOf, textOf } from "./bytes.js";
import { byId, make, say } from "./dom.js";
import { describeExpiry, expiryOf } from "./expiry-field.js";

export class Conflict {
  /**
   * What the box shows, or null: the `key`, the revision that was `read`, `theirs` as from getKey or null if the key is gone, and
   * whether the user `wantsDeletion`.
   */
  shown = null;
  #value;
  #expiry;

  /** Takes the editor's fields. */
  constructor(value, expiry) {
    this.#value = value;
    this.#expiry = expiry;
  }

  show(conflict) {
    this.shown = conflict;
    byId("conflict").hidden = conflict === null;
    if (conflict === null) return;
    const { read, theirs, wantsDeletion } = conflict;
    say(byId("conflict-text"), !theirs ? "This key no longer exists: it was deleted, or has expired."
      : read === null ? `This key already exists, with revision ${theirs.revision}.`
        : `This key was changed: it now has revision ${theirs.revision}; you read revision ${read}.`);
    say(byId("take-theirs"), theirs ? "Use their value" : "Close it");
    say(byId("keep-mine"), !theirs ? "Create it with my value" : wantsDeletion ? "Delete it anyway" : "Overwrite it with mine");
    this.compare();
  }

  /** Draws both sides again, because the user has typed. */
  compare() {
    if (this.shown === null) return;
    const { theirs } = this.shown;
    const [theirText, myText] = this.#texts(theirs?.bytes);
    showSide(byId("theirs"), theirText ?? "(none)", theirText === null ? null : myText);
    showSide(byId("mine"), myText, theirText);
    const [theirEnd, myEnd] = [theirs ? describeExpiry(expiryOf(theirs.end)) : "", describeExpiry(this.#expiry.wanted)];
    const marked = textContent => make(theirs && theirEnd !== myEnd ? "mark" : "span", { textContent });
    byId("their-expiry").replaceChildren(marked(theirEnd));
    byId("my-expiry").replaceChildren(marked(myEnd));
  }

  /** Returns both values in one format; null for theirs if there is none. */
  #texts(theirs) {
    try {
      const values = [theirs, this.#value.bytes];
      const format = values.every(bytes => !bytes || textOf(bytes) !== null) ? textOf : hexOf;
      return values.map(bytes => (bytes ? format(bytes) : null));
    } catch (e) {
      return [theirs ? textOf(theirs) ?? hexOf(theirs) : null, e.message];
    }
  }
}

/** Shows a text, and scrolls to the part that differs from the other one. */
function showSide(box, text, other) {
  if (other === null || other === text || text === "") return box.replaceChildren(make("span", {}, text || "(empty)"));
  const [letters, others] = [[...text], [...other]];
  const shortest = Math.min(letters.length, others.length);
  let [head, tail] = [0, 0];
  while (head < shortest && letters[head] === others[head]) head += 1;
  while (head + tail < shortest && letters.at(-1 - tail) === others.at(-1 - tail)) tail += 1;
  const part = (from, to) => letters.slice(from, to).join("");
  const differing = make("mark", {}, part(head, letters.length - tail));
  box.replaceChildren(make("span", {}, part(0, head), differing, part(letters.length - tail)));
  box.scrollTop = differing.offsetTop - box.clientHeight / 2;
}
