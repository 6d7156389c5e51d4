// Reads and writes a key. A write names the revision that the user has seen, so that nothing else is overwritten.
import { AnswerLine } from "./answer-line.js";
import { keyPath, read } from "./api.js";
import { shownKey, sizeOf } from "./bytes.js";
import { confirmed } from "./confirm.js";
import { Conflict } from "./conflict.js";
import { byId, make, refuseLineBreaks, say } from "./dom.js";
import { ExpiryField } from "./expiry-field.js";
import { changeOf, deleteKey, getKey, putKey } from "./store-api.js";
import { dateAndTime, durationOf } from "./time.js";
import { unsaved } from "./unsaved.js";
import { ValueField } from "./value-field.js";

function endOf({ lease, ttlMs, remainingMs }) {
  if (!ttlMs) return lease ? ` It ends with lease ${lease}.` : "";
  return remainingMs === undefined
    ? ` Its time to live is ${durationOf(ttlMs)}.`
    : ` Its time to live of ${durationOf(ttlMs)} ends at ${dateAndTime(Date.now() + remainingMs)}.`;
}

/** A link could not send the token. */
async function download(key) {
  const href = URL.createObjectURL(await (await read(keyPath(key))).blob());
  make("a", { href, download: key }).click();
  URL.revokeObjectURL(href);
}

const unread = " What the store has now could not be read.";

/** The answer to a repeated write may be old. Returns the `change` since a revision and `theirs`, or that this `isUnread`. */
async function sinceOf(key, revision) {
  try {
    const change = await changeOf(key, revision);
    return { change, theirs: change === "written" ? await getKey(key) : null };
  } catch {
    return { isUnread: true };
  }
}

export class Editor {
  #value = new ValueField();
  #answer = new AnswerLine("store-answer");
  /** The key and the revision that was read; null for a new key. */
  #key = null;
  #revision = null;
  /** The key that was last put into the field, which can't hold line breaks. */
  #entered = "";
  #expiry;
  #conflict;
  #mayWrite;
  #onChange;
  /** Stands for the action that the fields wait for; null if there is none. The answer to an earlier one must not change them. */
  #awaited = null;

  /** Calls `onChange` with the open key, or null, after each change, and `openLease` with the id of its lease on request. */
  constructor({ mayWrite, onChange, openLease }) {
    this.#mayWrite = mayWrite;
    this.#onChange = onChange;
    this.#expiry = new ExpiryField(openLease);
    this.#conflict = new Conflict(this.#value, this.#expiry);
    byId("editor").addEventListener("submit", event => {
      event.preventDefault();
      this.#try(() => (mayWrite ? this.#save(this.#named, this.#revision) : this.#read(this.#named)));
    });
    for (const type of ["input", "change"]) byId("editor").addEventListener(type, () => this.#onInput());
    refuseLineBreaks(byId("key"), problem => this.#answer.say(problem, true));
    byId("new-key").onclick = async () => await unsaved.mayDrop("editor") && this.#clear();
    byId("reload").onclick = () => this.open(this.#key);
    byId("download").onclick = () => this.#try(() => download(this.#key));
    byId("delete").onclick = () => this.#try(() => this.#confirmDeletion());
    byId("take-theirs").onclick = () => this.#takeTheirs(this.#conflict.shown);
    byId("keep-mine").onclick = () => this.#try(() => this.#insist(this.#conflict.shown));
    this.#show(null, null);
    unsaved.watch("editor", "The editor has changes that are not saved.", () => this.#draft);
  }

  async open(key) {
    if (await unsaved.mayDrop("editor")) await this.#try(() => this.#read(key));
  }

  /** Shows the key of an address, or null for none. What was typed stays if that key is already open. */
  async follow(key) {
    if (key === this.#key) return;
    if (this.#draft && !await unsaved.mayDrop("editor")) return this.#onChange(this.#key);

    // The address may name a key that does not exist, and must not stand above the former one.
    this.#empty(key ?? "");
    if (key !== null) this.#try(() => this.#read(key));
    else this.#onChange(null);
  }

  /** Goes on with a draft that an earlier page has kept. */
  restore({ name, revision, value, expiry }) {
    this.#empty(name);
    this.#show(revision === null ? null : name, revision);
    this.#value.typed = value;
    this.#expiry.typed = expiry;
    this.#answer.say("These changes are from before the login. No answer has said that they are saved.");
  }

  /** Shows it if the store no longer has what the editor shows. If that can't be read, the panel is marked as outdated. */
  async check() {
    const { shown } = this.#conflict;
    const [key, revision] = [this.#key, this.#revision];
    const isAsBefore = () => this.#awaited === null
      && key === this.#key && revision === this.#revision && shown === this.#conflict.shown;
    if (key === null || !isAsBefore()) return;
    try {
      const change = await changeOf(key, shown?.theirs?.revision ?? revision);
      if (!change || (change === "deleted" && shown?.theirs === null)) return;
      const theirs = change === "deleted" ? null : await getKey(key);
      if (!isAsBefore()) return;
      this.#conflict.show({ key, read: revision, theirs, wantsDeletion: shown?.wantsDeletion });
      if (!this.#answer.isUnknown) this.#answer.say("");
    } catch {
      // The key is compared again after the next commit.
    }
  }

  /** What would be lost with the fields; null for nothing. */
  get #draft() {
    return this.#value.isChanged || this.#expiry.isChanged
      ? { name: this.#named, revision: this.#revision, value: this.#value.typed, expiry: this.#expiry.typed }
      : null;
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

  #onInput() {
    if (this.#conflict.shown?.key === this.#named) this.#conflict.compare();
    else this.#conflict.show(null);
  }

  async #read(key) {
    const own = this.#awaited;
    const { revision, bytes, end } = await getKey(key);
    if (own !== this.#awaited) return;
    this.#value.bytes = bytes;
    this.#show(key, revision, end);
    this.#answer.say(`${shownKey(key)} has ${sizeOf(bytes.length)}, revision ${revision}.${endOf(end)}`);
  }

  async #save(key, revision) {
    const own = this.#awaited;
    const done = await putKey(key, revision, this.#value.bytes, this.#expiry.wanted).catch(e => this.#refused(e, own, { key }));
    if (own === this.#awaited) {
      this.#value.markSaved();
      this.#show(key, done.revision, done);
    }
    const written = `${shownKey(key)} was written at log index ${done.index} in term ${done.term}`;
    const since = done.isRepeated ? await sinceOf(key, done.revision) : null;
    if (since?.change && own === this.#awaited) this.#conflict.show({ key, read: done.revision, theirs: since.theirs });
    this.#answer.say(since?.change
      ? `${written}, and has been ${since.theirs ? "written again" : "deleted"} since.`
      : `${written}.${since?.isUnread ? unread : endOf(done)}`);
  }

  async #confirmDeletion() {
    const [key, revision] = [this.#key, this.#revision];
    const warning = "This deletes the key and its value and can't be undone.";
    if (await confirmed(`Delete ${shownKey(key)}?`, warning, "Delete key", { destroys: true })) await this.#delete(key, revision);
  }

  async #delete(key, revision) {
    const own = this.#awaited;
    const done = await deleteKey(key, revision).catch(e => this.#refused(e, own, { key, wantsDeletion: true }));
    const { theirs, isUnread } = done.isRepeated ? await sinceOf(key, revision) : {};
    if (own === this.#awaited) {
      if (theirs) this.#conflict.show({ key, read: this.#revision, theirs, wantsDeletion: true });
      else if (!isUnread) this.#clear();
    }
    this.#answer.say(theirs
      ? `${shownKey(key)} was deleted earlier, and has been written again since.`
      : `${shownKey(key)} was deleted.${isUnread ? unread : ""}`);
  }

  /** Throws the problem of a write, and shows what the store has instead if its condition has failed. */
  async #refused(problem, own, { key, wantsDeletion = false }) {
    if (problem.status !== 412) throw problem;
    const theirs = problem.body.currentRevision === 0 ? null : await getKey(key).catch(() => Promise.reject(problem));
    if (own === this.#awaited) this.#conflict.show({ key, read: this.#revision, theirs, wantsDeletion });
    throw new Error(wantsDeletion ? "Nothing was deleted." : "Nothing was written.");
  }

  /** Replaces exactly the revision that the box shows. */
  #insist({ key, theirs, wantsDeletion }) {
    return theirs && wantsDeletion ? this.#delete(key, theirs.revision) : this.#save(key, theirs?.revision ?? null);
  }

  #takeTheirs({ key, theirs }) {
    if (theirs) this.#try(() => this.#read(key));
    else this.#clear();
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
    this.#answer.say("");
  }

  #show(key, revision, end) {
    this.#draw(key, revision, end);
    this.#onChange(key);
  }

  #draw(key, revision, end = {}) {
    this.#expiry.end = end;
    this.#key = key;
    this.#revision = revision;
    this.#conflict.show(null);
    const isNew = key === null;
    if (!isNew) this.#enter(key);
    this.#lockWhileWaiting();
    say(byId("editor-title"), !isNew ? `Revision ${revision}` : this.#mayWrite ? "New key" : "Select a key, or type one");
    say(byId("save"), !this.#mayWrite ? "Read" : isNew ? "Create" : "Save");
    for (const id of ["reload", "delete", "download"]) byId(id).hidden = isNew;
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
    this.#answer.say("…");
    try {
      await action();
      if (own === this.#awaited && this.#answer.element.textContent === "…") this.#answer.say("");
    } catch (e) {
      this.#answer.fail(e);
    }
    if (own !== this.#awaited) return;
    this.#awaited = null;
    this.#lockWhileWaiting();
    if (document.activeElement === document.body && !focused?.hidden) focused?.focus();

    // A change that came meanwhile was not compared.
    this.check();
  }
}
