// Writes that can be sent again if their answer is lost, and still happen once.
import { Problem, selectedGroup, send } from "./api.js";
import { hexOf } from "./bytes.js";

/** Answers that say what became of the write itself, and not only of one attempt. */
const outcomes = [400, 404, 412];

const storageKey = `raft-unanswered ${location.pathname}`;
const maxKept = 1000;

/** The idempotency key of each write of this tab whose outcome is unknown, by the write's hash. */
const unanswered = new Map(JSON.parse(sessionStorage.getItem(storageKey)));

/** FNV-1a, because plain HTTP has no crypto.subtle. It keeps the user's values out of the storage. */
function hashOf(text) {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** Notes the key of a write, or null once its outcome is known. Returns whether a reload keeps that. */
function note(write, key) {
  if (key === null) unanswered.delete(write);
  else unanswered.set(write, key);
  if (unanswered.size > maxKept) unanswered.delete(unanswered.keys().next().value);
  try {
    if (unanswered.size === 0) sessionStorage.removeItem(storageKey);
    else sessionStorage.setItem(storageKey, JSON.stringify([...unanswered]));
    return true;
  } catch {
    return false;
  }
}

/**
 * Sends a write, with the same idempotency key as long as its outcome is unknown. Returns the JSON of the answer, and whether
 * the write `isRepeated`: the answer may then be old. Throws a Problem, which `isUnknown` if the write may have happened.
 */
export async function sendOnce(method, path, { body, headers }) {
  const write = hashOf(JSON.stringify([selectedGroup, method, path, headers, body instanceof Uint8Array ? hexOf(body) : body]));
  const isRepeated = unanswered.has(write);
  const key = unanswered.get(write) ?? crypto.getRandomValues(new Uint32Array(4)).join("-");

  // The page may be reloaded before the answer comes.
  const where = note(write, key) ? "in this tab" : "before you reload";
  try {
    const answer = await (await send(method, path, { body, headers: { ...headers, "Idempotency-Key": key } })).json();
    note(write, null);
    return { ...answer, isRepeated };
  } catch (e) {
    const isRefused = e instanceof Problem && !e.isUnknown;
    if (isRefused && (!isRepeated || outcomes.includes(e.status))) {
      note(write, null);
      throw e;
    }
    const why = isRefused ? `${e.message} An earlier attempt has no answer` : "No answer came";
    throw Problem.unknown(`${why}, so it is unknown whether this was done. Repeat it unchanged ${where}: it happens only once.`);
  }
}
