// The list of keys, filtered by a prefix and paged. It also deletes all keys with that prefix.
import { AnswerLine } from "./answer-line.js";
import { read } from "./api.js";
import { countOf, shownKey, sizeOf } from "./bytes.js";
import { confirmed } from "./confirm.js";
import { byId, make, refill, say } from "./dom.js";
import { PagedList } from "./paged-list.js";
import { deletePrefix } from "./store-api.js";

/** The API has no count, so the list reads its largest page, and shows a part of it. */
const limit = 1000;

export class KeyList {
  #open;
  #onRead;
  #list;
  #selected = null;
  #answer = new AnswerLine("prefix-answer");

  /** Calls `open` with the chosen key, and `onRead` with the keys after each reload. */
  constructor({ firstPrefix, open, onRead }) {
    this.#list = new PagedList({
      name: "keys",
      defaults: { prefix: firstPrefix },
      fields: { prefix: byId("prefix") },
      more: byId("more-keys"),
      readPage,
      draw: () => this.#take(),
    });
    byId("delete-prefix").after(this.#answer.element);
    byId("delete-prefix").onclick = () => this.#answer.try(() => this.#deleteAll());
    this.#open = open;
    this.#onRead = onRead;
    byId("filter").addEventListener("submit", event => event.preventDefault());
    byId("prefix").addEventListener("input", () => this.#answer.say(""));
  }

  select(key) {
    this.#selected = key;
    this.#draw();
  }

  read() {
    return this.#list.read();
  }

  #take() {
    this.#draw();
    if (this.#list.trouble === null) this.#onRead(this.#list.items);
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

  #draw() {
    const { filter: { prefix }, items, shown, next, isRead, trouble } = this.#list;
    byId("no-keys").hidden = items.length > 0;
    say(byId("no-keys"), trouble ?? (
      !isRead ? "Keys can be read once there is a leader."
        : prefix ? `No key starts with “${prefix}”.`
          : "There are no keys yet. Write one, and then find it in the log."));
    byId("delete-prefix").hidden = prefix === "" || items.length === 0;
    say(byId("key-count"), items.length > 0 ? countOf(items.length, next !== null) : "");
    const focused = document.activeElement?.closest("#keys button")?.dataset.key;
    refill(byId("keys"), shown.map(entry => this.#item(entry)));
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

async function readPage({ prefix }, after) {
  const { keys, cursor } = await (await read("kv", { prefix, limit, ...(after ? { cursor: after } : {}) })).json();
  return { items: keys, next: cursor };
}
