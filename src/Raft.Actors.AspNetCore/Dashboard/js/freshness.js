// What is shown is current, or marked. A panel is outdated from any doubt on, until it has been read while there was none.

/** A read that takes more milliseconds than this leaves old facts in sight. */
const patience = 3000;

/**
 * The panels that show what was read: the id, the route, and where the facts come from, if that is the `leader` or the `copy` of
 * the page's own node. The other panels follow the stream of events.
 */
const sources = [
  ["store", /^kv$/, "leader"],
  ["leases", /^leases$/, "leader"],
  ["locks", /^locks$/, "leader"],
  ["actors", /^kinds\/[^/]+(\/search)?$/, "copy"],
  ["actor-kinds", /^kinds$/, "copy"],
  ["failed", /^(kinds|messages)$/, "copy"],
  ["workflows", /^workflows(\/[^/]+\/timeline)?$/, "copy"],
  ["groups", /^groups$/],
  ["group-processes", /^groups$/],
  ["placement", /^placement$/],
  ["audit", /^audit$/],
  ["running", /^running$/],
  ["methods", /^methods$/],
].map(([panel, route, from]) => ({ panel, route, from }));

/** Dispatches "change" when a panel becomes outdated or current, and when the connection changes. */
class Freshness extends EventTarget {
  /** "connecting", "live" or "lost". */
  connection = "connecting";
  /** By the id of each outdated panel: `since` when, and `why`, as a clause. */
  outdated = new Map();
  #doubts = {};

  takeConnection(state) {
    this.connection = state;
    this.#doubtAll();
    this.dispatchEvent(new Event("change"));
  }

  takeCluster(cluster) {
    const leader = cluster.leader ? null : "no leader was in sight";
    this.#doubts = { leader, copy: leader ?? (cluster.isCopyCurrent ? null : `${cluster.seenFrom} did not follow the leader`) };
    this.#doubtAll();
  }

  /** Follows a read of a path, and returns its answer. A refusal is a current fact, too. */
  async watch(path, reading) {
    const own = sources.filter(({ route }) => route.test(path.split("?")[0]));
    const trusted = own.filter(source => !this.#doubtOf(source));
    const timer = setTimeout(() => own.forEach(source => this.#outdate(source, "a read got no answer")), patience);
    const hasFailed = await reading.then(() => false, ({ status }) => status === 0 || status === 429 || status >= 500);
    clearTimeout(timer);
    if (hasFailed) own.forEach(source => this.#outdate(source, "a read failed"));
    else trusted.filter(source => !this.#doubtOf(source)).forEach(source => this.#confirm(source));
    return reading;
  }

  #doubtOf({ from }) {
    return this.connection === "lost" ? "the connection was lost" : this.#doubts[from];
  }

  #doubtAll() {
    for (const source of sources) if (this.#doubtOf(source)) this.#outdate(source, this.#doubtOf(source));
  }

  #outdate({ panel }, why) {
    if (this.outdated.has(panel)) return;
    this.outdated.set(panel, { since: new Date(), why });
    this.dispatchEvent(new Event("change"));
  }

  #confirm({ panel }) {
    if (this.outdated.delete(panel)) this.dispatchEvent(new Event("change"));
  }
}

export const freshness = new Freshness();
