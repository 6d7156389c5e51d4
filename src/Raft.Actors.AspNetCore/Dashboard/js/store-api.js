// The requests of keys, leases, locks and transactions.
import { asJson, get, keyPath, pathOf, post, read, send } from "./api.js";
import { bytesOfBase64 } from "./bytes.js";
import { sendOnce } from "./repeatable.js";
import { millisecondsOf } from "./time.js";

/** A page of a limited token can be short although more leases follow. */
const maxPages = 10;

export async function listLeases(limit) {
  const leases = [];
  let after = 0;
  for (let pages = 0; after !== null && leases.length < limit && pages < maxPages; pages++) {
    const page = await get(`leases?limit=${limit - leases.length}&after=${after}`);
    leases.push(...page.leases);
    after = page.next;
  }
  return { leases, more: after !== null };
}

/** Returns a lease with its first keys; null if it has ended, or is not for this token. */
export const getLease = (id, limit) => get(`leases/${id}?limit=${limit}`).then(
  ({ lease, keys }) => ({ ...lease, keys }),
  problem => ([403, 404].includes(problem.status) ? null : Promise.reject(problem)));

function timeToLiveOf(time) {
  const ttlMs = millisecondsOf(time);
  if (!(ttlMs >= 100 && ttlMs <= millisecondsOf("3650d")))
    throw new Error("A time to live is a duration with a unit from 100ms to 3650d, such as 90s or 1h30m.");
  return ttlMs;
}

/** Grants a lease for a time such as "90s", and returns its `id`. */
export const grantLease = async time => sendOnce("POST", "leases", asJson({ ttlMs: timeToLiveOf(time) }));

export const keepAlive = id => post(`leases/${id}/keep-alive`);

export const revokeLease = id => send("DELETE", `leases/${id}`);

const numberOf = (answer, header) => (answer.headers.has(header) ? Number(answer.headers.get(header)) : undefined);

/** Returns the `revision` of a key, its `bytes`, and its `end`. */
export async function getKey(key) {
  const answer = await read(keyPath(key));
  const [lease, ttlMs, remainingMs] = ["Raft-Lease", "Raft-Ttl-Ms", "Raft-Remaining-Ms"].map(name => numberOf(answer, name));
  return {
    revision: Number(answer.headers.get("ETag").replace(/^W\//, "").replaceAll('"', "")),
    bytes: new Uint8Array(await answer.arrayBuffer()),
    end: { lease, ttlMs, remainingMs },
  };
}

/** Returns what has become of a key since a revision, without reading its value: "written", "deleted", or null for nothing. */
export async function changeOf(key, revision) {
  const answer = await read("kv", { prefix: key, limit: 1 });
  const { keys: [first] } = await answer.json();
  if (first?.key === key) return first.revision > revision ? "written" : null;

  // In slow motion the answer may be from before that revision.
  return numberOf(answer, "Raft-Index") >= revision ? "deleted" : null;
}

const conditionOf = revision => (revision === null ? { "If-None-Match": "*" } : { "If-Match": `"${revision}"` });

/** Replaces a revision, or null, by a key that ends with a `lease`, after a `ttl`, or never. Returns the response. */
export async function putKey(key, revision, body, { ttl, lease = null }) {
  const path = keyPath(key);
  if (lease !== null && !/^0*[1-9]\d{0,14}$/.test(lease)) throw new Error("The id of a lease is a whole number above 0.");
  const query = ttl !== undefined ? `?ttl=${timeToLiveOf(ttl)}ms` : lease !== null ? `?lease=${Number(lease)}` : "";
  return sendOnce("PUT", path + query, { body, headers: conditionOf(revision) });
}

export const deleteKey = async (key, revision) => sendOnce("DELETE", keyPath(key), { headers: conditionOf(revision) });

/** Returns the number of keys that were deleted. */
export async function deletePrefix(prefix) {
  const answer = await send("DELETE", `kv?${new URLSearchParams({ prefix })}`);
  return (await answer.json()).deleted;
}

export async function listLocks(prefix, limit) {
  const { locks, next } = await (await read("locks", { prefix, limit })).json();
  return { locks, more: next !== null };
}

const withBytes = item => ({ ...item, value: bytesOfBase64(item.value) });

export async function getContenders(name) {
  const { contenders, more } = await (await read(pathOf("locks", name, "lock"))).json();
  return { contenders: contenders.map(withBytes), more };
}

/** Runs a transaction, in which a read by prefix returns at most `limit` keys. */
export async function transact(comparisons, then, otherwise, limit) {
  const operations = list =>
    list.map(({ kind, key, ...rest }) => ({ [kind]: key, ...rest, ...(kind === "getPrefix" ? { limit } : {}) }));
  const asked = asJson({ if: comparisons, then: operations(then), else: operations(otherwise) });

  // The group keeps the answer to each idempotency key, which mere reads don't need.
  const onlyReads = [...then, ...otherwise].every(({ kind }) => kind.startsWith("get"));
  const done = await (onlyReads ? (await send("POST", "txn", asked)).json() : sendOnce("POST", "txn", asked));
  return { ...done, results: done.results.map(result => ({ ...result, entries: result.entries.map(withBytes) })) };
}
