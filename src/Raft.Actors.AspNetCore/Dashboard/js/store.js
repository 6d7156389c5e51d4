// The panels of the key-value store. They reload together, and offer only what the token and the server allow.
import { get, operations } from "./api.js";
import { shownKey } from "./bytes.js";
import { byId, say } from "./dom.js";
import { Editor } from "./editor.js";
import { freshness } from "./freshness.js";
import { KeyList } from "./key-list.js";
import { Leases } from "./leases.js";
import { Locks } from "./locks.js";
import { poll } from "./poll.js";
import { TransactionForm } from "./transaction-form.js";
import { unsaved } from "./unsaved.js";
import { views } from "./views.js";

const pause = 2000;

export class Store {
  #editor;
  #transaction = null;
  #mayWrite;
  #keys;
  #leases;
  #locks;
  #commitIndex = 0;
  #shownAt = -1;
  #isWaiting = false;
  /** Before there is a leader, a read would only fail. */
  #isReadable = false;

  /** `prefixes` are those to which the token is limited; null for none. */
  constructor({ role, prefixes }) {
    const mayWrite = role !== "read" && operations.has("PUT kv/{**key}");
    document.body.classList.toggle("is-read-only", !mayWrite);
    const onChange = () => this.#read();
    const openLease = id => {
      views.open("locks");
      this.#leases.open(id);
    };
    this.#mayWrite = key => mayWrite && (prefixes?.some(prefix => key.startsWith(prefix)) ?? true);
    const editor = this.#editor = new Editor({ mayWrite, onChange: key => this.#select(key), openLease });
    const openKey = key => {
      views.open("keys");
      byId("editor-title").focus();
      editor.open(key);
    };
    const firstPrefix = prefixes?.[0] ?? "";
    this.#keys = new KeyList({ firstPrefix, open: key => editor.open(key), onRead: () => editor.check() });
    this.#leases = new Leases({ isLimited: Boolean(prefixes), openKey, onChange });
    this.#locks = new Locks({ firstPrefix, openLease });
    if (mayWrite) this.#transaction = new TransactionForm(onChange);
    this.#transaction?.show();
    if (prefixes) showLimits(prefixes);
    byId("store").hidden = false;
    views.onAddress("keys", parts => editor.follow(parts.join("/") || null));
    views.onAddress("locks", parts => this.#locks.follow(parts.join("/") || null));
    views.addEventListener("change", () => this.#isReadable && this.#read());
  }

  /** Opens what was not saved when the last login ended, if this one may write it. */
  restoreDraft() {
    const edit = unsaved.takeKept("editor", ({ name }) => this.#mayWrite(name));
    const transaction = unsaved.takeKept("transaction", parts => parts.flat().every(({ key }) => this.#mayWrite(key)));
    if (edit || transaction) views.open("keys");
    if (edit) this.#editor.restore(edit);
    if (transaction) this.#transaction.restore(transaction);
  }

  /** Reloads at most every two seconds, if something was committed since or a panel is outdated. */
  takeCommitIndex(index) {
    this.#commitIndex = index;
    const isCurrent = index === this.#shownAt && !this.#inSight.some(([id]) => freshness.outdated.has(id));
    if (isCurrent || this.#isWaiting) return;
    this.#isWaiting = true;
    setTimeout(() => {
      this.#isWaiting = false;
      this.#shownAt = this.#commitIndex;
      this.#read();
    }, this.#shownAt < 0 ? 0 : pause);
  }

  /** Reloads every two seconds, because a limited token gets no events. Calls `onConnection` with "live" or "lost". */
  poll(onConnection) {
    poll(() => !document.hidden, async () => {
      const isLive = await get("whoami").then(() => true, problem => problem.status !== 0);
      onConnection(isLive ? "live" : "lost");
      if (isLive) await this.#read();
    }, pause);
  }

  #select(key) {
    this.#keys?.select(key);
    views.select("keys", ...(key === null ? [] : [key]));
  }

  get #inSight() {
    return [["store", this.#keys], ["leases", this.#leases], ["locks", this.#locks]].filter(([id]) => views.shows(id));
  }

  #read() {
    this.#isReadable = true;
    return Promise.all(this.#inSight.map(([, panel]) => panel.read()));
  }
}

/** The server refuses such a token everything about the cluster. */
function showLimits(prefixes) {
  document.body.classList.add("is-limited");
  const names = new Intl.ListFormat("en", { type: "disjunction" }).format(prefixes.map(prefix => `“${shownKey(prefix)}”`));
  say(byId("limits"), `This token reaches only the keys that start with ${names}, and their leases and locks.`);
  byId("limits").hidden = false;
  byId("prefixes").replaceChildren(...prefixes.map(prefix => new Option(prefix, prefix)));
  for (const id of ["prefix", "lock-prefix"]) byId(id).setAttribute("list", "prefixes");
}
