// Reads and writes a key. A write names the revision that it replaces, so that no concurrent change is overwritten unnoticed.
import { keyPath, read, send } from "./api.js";
import { previewOf, shownKey, sizeOf } from "./bytes.js";
import { confirmed } from "./confirm.js";
import { byId, make, refuseLineBreaks, say } from "./dom.js";
import { ExpiryField } from "./expiry-field.js";
import { putKey } from "./store-api.js";
import { durationOf } from "./time.js";
import { ValueField } from "./value-field.js";

const revisionOf = answer => Number(answer.headers.get("ETag").replace(/^W\//, "").replaceAll('"', ""));

const endOf = ({ lease, ttlMs, remainingMs = ttlMs }) =>
  (ttlMs ? ` It expires in ${durationOf(remainingMs)}.` : lease ? ` It ends with lease ${lease}.` : "");

const numberOf = (answer, header) => (answer.headers.has(header) ? Number(answer.headers.get(header)) : undefined);

/** A link could not send the token. */
async function download(key) {
  const href = URL.createObjectURL(await (await read(keyPath(key))).blob());
  make("a", { href, download: key }).click();
  URL.revokeObjectURL(href);
}

export class Editor {
  #value = new ValueField();
  /** The key and the revision that was read; null for a new key. */
  #key = null;
  #revision = null;
  #newer = null;
  /** The key that was last put into the field, which can't hold line breaks. */
  #entered = "";
  #expiry;
  #mayWrite;
  #onChange;
  /** Stands for the action that the fields wait for; null if there is none. The answer to an earlier one must not change them. */
  #awaited = null;

  /** Calls `onChange` with the open key, or null, after each change, and `openLease` with the id of its lease on request. */
  constructor({ mayWrite, onChange, openLease }) {
    this.#mayWrite = mayWrite;
    this.#onChange = onChange;
    this.#expiry = new ExpiryField(openLease);
    byId("editor").addEventListener("submit", event => {
      event.preventDefault();
      this.#try(() => (mayWrite ? this.#save(this.#revision) : this.#read(this.#named)));
    });
    byId("editor").addEventListener("input", () => this.#newer === null || this.#showMine());
    refuseLineBreaks(byId("key"), problem => this.#say(problem, true));
    byId("new-key").onclick = () => this.#clear();
    byId("reload").onclick = () => this.#try(() => this.#read(this.#key));
    byId("download").onclick = () => this.#try(() => download(this.#key));
    byId("delete").onclick = () => this.#try(() => this.#delete());
    byId("take-theirs").onclick = () => this.#try(() => (this.#newer === 0 ? this.#gone() : this.#read(this.#named)));
    byId("keep-mine").onclick = () => this.#try(() => this.#save(this.#newer === 0 ? null : this.#newer));
    this.#show(null, null);
  }

  open(key) {
    return this.#try(() => this.#read(key));
  }

  /** Shows the key of an address, or null for none. What was typed stays if that key is already open. */
  follow(key) {
    if (key === this.#key) return;

    // The address may name a key that does not exist, and must not stand above the former one.
    this.#empty(key ?? "");
    if (key !== null) this.open(key);
    else this.#onChange(null);
  }

  /** Warns if the open key has another revision than the one that was read. */
  compare(keys) {
    const listed = keys.find(({ key }) => key === this.#key);
    if (!listed || this.#revision === null || listed.revision <= this.#revision) return;
    if (this.#mayWrite) this.#warn(listed.revision);
    else this.#say(`The key now has revision ${listed.revision}. Reload it to see its value.`);
  }

  /** The key that the field stands for. */
  get #named() {
    const { value } = byId("key");
    return value === shownKey(this.#entered) ? this.#entered : value;
  }

  #enter(key) {
    this.#entered = key;
    byId("key").value = shownKey(key);
  }

  async #read(key) {
    const own = this.#awaited;
    const answer = await read(keyPath(key));
    const bytes = new Uint8Array(await answer.arrayBuffer());
    if (own !== this.#awaited) return;
    this.#value.bytes = bytes;
    const [lease, ttlMs, remainingMs] = ["Raft-Lease", "Raft-Ttl-Ms", "Raft-Remaining-Ms"].map(name => numberOf(answer, name));
    const end = { lease, ttlMs, remainingMs };
    this.#show(key, revisionOf(answer), end);
    this.#say(`${shownKey(key)} has ${sizeOf(bytes.length)}, revision ${this.#revision}.${endOf(end)}`);
  }

  async #save(revision) {
    const [key, own] = [this.#named, this.#awaited];
    const headers = revision === null ? { "If-None-Match": "*" } : { "If-Match": `"${revision}"` };
    const done = await putKey(key, { body: this.#value.bytes, headers }, this.#expiry.wanted);
    if (own === this.#awaited) this.#show(key, done.revision, done);
    this.#say(`${shownKey(key)} was written at log index ${done.index} in term ${done.term}.${endOf(done)}`);
  }

  async #delete() {
    const [key, revision, own] = [this.#key, this.#revision, this.#awaited];
    const warning = "This deletes the key and its value and can't be undone.";
    if (!await confirmed(`Delete ${shownKey(key)}?`, warning, "Delete key", { destroys: true })) return;
    await send("DELETE", keyPath(key), { headers: { "If-Match": `"${revision}"` } });
    if (own === this.#awaited) this.#clear();
    this.#say(`${shownKey(key)} was deleted.`);
  }

  #gone() {
    this.#show(null, null);
    this.#say("The key no longer exists. Save it to create it again.");
  }

  #clear() {
    this.#empty("");
    this.#onChange(null);
    byId("key").focus();
  }

  #empty(name) {
    this.#awaited = null;
    this.#value.bytes = new Uint8Array();
    this.#enter(name);
    this.#draw(null, null);
    this.#say("");
  }

  #show(key, revision, end) {
    this.#draw(key, revision, end);
    this.#onChange(key);
  }

  #draw(key, revision, end = {}) {
    this.#expiry.end = end;
    this.#key = key;
    this.#revision = revision;
    this.#warn(null);
    const isNew = key === null;
    if (!isNew) this.#enter(key);
    this.#lockWhileWaiting();
    say(byId("editor-title"), !isNew ? `Revision ${revision}` : this.#mayWrite ? "New key" : "Select a key, or type one");
    say(byId("save"), !this.#mayWrite ? "Read" : isNew ? "Create" : "Save");
    for (const id of ["reload", "delete", "download"]) byId(id).hidden = isNew;
  }

  /** Handles a concurrent change: its revision, 0 if the key was deleted, null if there was none. */
  #warn(newer) {
    if (newer === this.#newer) return;
    this.#newer = newer;
    byId("conflict").hidden = newer === null;
    if (newer === null) return;
    const seen = this.#revision === null ? "" : `; you read revision ${this.#revision}`;
    say(byId("conflict-text"), newer === 0
      ? "This key was deleted after you read it."
      : `This key was changed: it now has revision ${newer}${seen}.`);
    this.#showMine();
    this.#showTheirs(newer);
  }

  #showMine() {
    try {
      say(byId("mine"), previewOf(this.#value.bytes));
    } catch (e) {
      say(byId("mine"), e.message);
    }
  }

  async #showTheirs(revision) {
    say(byId("theirs"), revision === 0 ? "(deleted)" : "…");
    if (revision === 0) return;
    const text = await read(keyPath(this.#named))
      .then(async answer => previewOf(new Uint8Array(await answer.arrayBuffer())))
      .catch(e => e.message);
    if (revision === this.#newer) say(byId("theirs"), text);
  }

  /** An answer replaces what the fields hold, so they take no input until it has come. */
  #lockWhileWaiting() {
    const isWaiting = this.#awaited !== null;
    for (const control of byId("editor").querySelectorAll("button, select")) control.disabled = isWaiting;
    byId("key").readOnly = isWaiting || (this.#key !== null && this.#mayWrite);
    byId("value").readOnly = isWaiting || !this.#mayWrite;
    byId("expiry-value").readOnly = isWaiting;
  }

  async #try(action) {
    const [focused, own] = [document.activeElement, Symbol()];
    this.#awaited = own;
    this.#lockWhileWaiting();
    this.#say("…");
    try {
      await action();
      if (own === this.#awaited && byId("store-answer").textContent === "…") this.#say("");
    } catch (e) {
      if (own === this.#awaited && e.status === 412) this.#warn(e.body.currentRevision);
      this.#say(e.status === 412 ? "Nothing was written." : e.message, true);
    }
    if (own !== this.#awaited) return;
    this.#awaited = null;
    this.#lockWhileWaiting();
    if (document.activeElement === document.body && !focused?.hidden) focused?.focus();
  }

  #say(text, isProblem = false) {
    byId("store-answer").classList.toggle("problem", isProblem);
    say(byId("store-answer"), text);
  }
}
