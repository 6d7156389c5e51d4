// The list of keys, filtered by a prefix and paged. It also deletes all keys with that prefix.
import { AnswerLine } from "./answer-line.js";
import { read } from "./api.js";
import { countOf, shownKey, sizeOf } from "./bytes.js";
import { confirmed } from "./confirm.js";
import { byId, make, refill, say } from "./dom.js";
import { deletePrefix } from "./store-api.js";

const page = 50;
/** The API has no count, so the list reads its largest page, and shows a part of it. */
const limit = 1000;

export class KeyList {
  #open;
  #onRead;
  #keys = [];
  #shown = page;
  #cursor = null;
  #asked = 0;
  #selected = null;
  #isRead = false;
  #answer = new AnswerLine("prefix-answer");

  /** Calls `open` with the chosen key, and `onRead` with the keys after each reload. */
  constructor({ firstPrefix, open, onRead }) {
    byId("prefix").value = firstPrefix;
    byId("delete-prefix").after(this.#answer.element);
    byId("delete-prefix").onclick = () => this.#answer.try(() => this.#deleteAll());
    this.#open = open;
    this.#onRead = onRead;
    byId("filter").addEventListener("submit", event => event.preventDefault());
    byId("prefix").addEventListener("input", () => {
      this.#shown = page;
      this.#answer.say("");
      this.read();
    });
    byId("more-keys").addEventListener("click", () => this.#more());
  }

  select(key) {
    this.#selected = key;
    this.#draw();
  }

  /** Reloads the keys. Of several concurrent requests only the newest counts. */
  async read() {
    const asked = ++this.#asked;
    const answer = await this.#ask(null, asked);
    if (answer === null || asked !== this.#asked) return;
    this.#keys = answer.keys;
    this.#cursor = answer.cursor;
    this.#isRead = true;
    this.#draw();
    this.#onRead(this.#keys);
  }

  async #more() {
    this.#shown += page;
    if (this.#shown <= this.#keys.length || this.#cursor === null) return this.#draw();
    const asked = ++this.#asked;
    const answer = await this.#ask(this.#cursor, asked);
    if (answer === null || asked !== this.#asked) return;
    this.#keys = [...this.#keys, ...answer.keys];
    this.#cursor = answer.cursor;
    this.#draw();
  }

  async #ask(cursor, asked) {
    try {
      return await (await read("kv", { prefix: byId("prefix").value, limit, ...(cursor ? { cursor } : {}) })).json();
    } catch (e) {
      if (asked !== this.#asked) return null;

      // Keep the keys that were read before, unless the prefix is refused; without any, say why there are none.
      if (e.status === 403) [this.#keys, this.#cursor] = [[], null];
      this.#draw();
      this.#empty(e.message);
      return null;
    }
  }

  /** The list may still be that of another prefix, so the question counts the keys anew. */
  async #deleteAll() {
    const prefix = byId("prefix").value;
    if (!prefix.isWellFormed()) throw new Error("The prefix contains half of a Unicode character. Type it again.");
    const { keys, cursor } = await (await read("kv", { prefix, limit })).json();
    const warning = `This deletes ${countOf(keys.length, cursor !== null)}, and any that are written until then, in one step. `
      + "It can't be undone.";
    if (!await confirmed(`Delete all keys that start with “${prefix}”?`, warning, "Delete keys", { destroys: true })) return "";
    const deleted = await deletePrefix(prefix);
    byId("prefix").focus();
    await this.read();
    return `Deleted ${countOf(deleted)}.`;
  }

  #empty(text) {
    byId("no-keys").hidden = this.#keys.length > 0;
    say(byId("no-keys"), text);
  }

  #draw() {
    const prefix = byId("prefix").value;
    this.#empty(
      !this.#isRead ? "Keys can be read once there is a leader."
        : prefix ? `No key starts with “${prefix}”.`
          : "There are no keys yet. Write one, and then find it in the log.");
    byId("more-keys").hidden = this.#cursor === null && this.#shown >= this.#keys.length;
    byId("delete-prefix").hidden = prefix === "" || this.#keys.length === 0;
    say(byId("key-count"), this.#keys.length > 0 ? countOf(this.#keys.length, this.#cursor !== null) : "");
    const focused = document.activeElement?.closest("#keys button")?.dataset.key;
    refill(byId("keys"), this.#keys.slice(0, this.#shown).map(entry => this.#item(entry)));
    for (const button of byId("keys").querySelectorAll("button")) {
      button.onclick = () => this.#open(button.dataset.key);
      if (button.dataset.key === focused) button.focus({ preventScroll: true });
    }
  }

  #item({ key, revision, bytes, lease, ttlMs }) {
    const about = `${sizeOf(bytes)}, revision ${revision}${ttlMs ? ", expires" : lease ? `, lease ${lease}` : ""}`;
    const button = make("button", { type: "button", "data-key": key, "aria-pressed": key === this.#selected },
      make("span", { className: "key-name", textContent: shownKey(key) }),
      make("span", { className: "aside", textContent: about }));
    return make("li", {}, button);
  }
}
