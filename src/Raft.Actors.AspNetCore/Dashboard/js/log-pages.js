// The loaded entries of all logs, which are requested page by page.
import { get } from "./api.js";

const pause = 150;
const pauseAfterProblem = 1000;
/** A node that takes longer does not hold up the rows of the others. */
const patience = 1000;
const maxPage = 200;
const maxKept = 3000;

const wait = time => new Promise(resolve => setTimeout(resolve, time));

/** The loaded part of a node's log. */
class NodeLog {
  entries = new Map();
  isAsking = false;
  notBefore = 0;
  askedTo = 0;

  /** An entry is valid as long as it can't have been replaced: forever if committed, otherwise until the log changes. */
  knows(index, version) {
    const known = this.entries.get(index);
    return known !== undefined && (known.entry.committed || known.version === version);
  }

  take(page, version) {
    for (const entry of page.entries) this.entries.set(entry.index, { entry, version });
    for (const index of this.entries.keys()) if (index > page.lastIndex) this.entries.delete(index);
  }

  forgetFarFrom(from, to) {
    if (this.entries.size <= maxKept) return;
    for (const index of this.entries.keys()) if (index < from - maxPage || index > to + maxPage) this.entries.delete(index);
  }
}

/** Requests missing entries and reports when some have arrived. */
export class LogPages {
  /** The end of the window that was loaded last. */
  loaded = 0;
  #logs = new Map();
  #isLoading = false;
  #onChange;

  constructor(onChange) {
    this.#onChange = onChange;
  }

  /** The entry at an index of a node's log; undefined if it is not loaded yet. */
  entry(nodeId, index) {
    return this.#logs.get(nodeId)?.entries.get(index)?.entry;
  }

  /** Requests the missing entries of a window from some nodes, unless those of the former window are still on their way. */
  async want(statuses, from, to) {
    if (this.#isLoading) return;
    this.#isLoading = true;
    const requests = statuses.map(status => this.#askMissing(status, from, to)).filter(Boolean);
    if (requests.length > 0) await Promise.race([Promise.all(requests), wait(patience)]);
    const isNew = requests.length > 0 || this.loaded !== to;
    [this.loaded, this.#isLoading] = [to, false];
    if (isNew) this.#onChange();
  }

  /** A node's status may be older than the window, so it is asked once for the entries beyond its end, too. */
  #askMissing(status, from, to) {
    const { nodeId } = status;
    if (!this.#logs.has(nodeId)) this.#logs.set(nodeId, new NodeLog());
    const log = this.#logs.get(nodeId);
    const version = `${status.term} ${status.lastLogTerm} ${status.lastLogIndex} ${status.commitIndex}`;
    const end = to === log.askedTo ? Math.min(to, status.lastLogIndex) : to;
    const missing = [];
    for (let i = Math.max(from, firstIndexOf(status)); i <= end; i++) if (!log.knows(i, version)) missing.push(i);
    if (missing.length === 0 || log.isAsking) return null;
    log.askedTo = to;
    log.forgetFarFrom(from, to);
    return this.#ask(log, nodeId, version, missing[0], Math.min(missing.at(-1) - missing[0] + 1, maxPage));
  }

  async #ask(log, nodeId, version, from, limit) {
    log.isAsking = true;
    await wait(log.notBefore - performance.now());
    try {
      log.take(await get(`log?node=${encodeURIComponent(nodeId)}&from=${from}&limit=${limit}`), version);
      log.notBefore = performance.now() + pause;
    } catch {
      // The card of the node says why; its cells stay as they were.
      log.notBefore = performance.now() + pauseAfterProblem;
    }
    log.isAsking = false;
    this.#onChange();
  }
}

/** The first index that the log still has; a snapshot covers all earlier ones. */
export const firstIndexOf = status => status.firstLogIndex ?? 1;
