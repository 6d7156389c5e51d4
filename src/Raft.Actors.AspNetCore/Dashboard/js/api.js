// Requests to the API. All URLs are relative, so that the page works behind any reverse proxy path.
import { freshness } from "./freshness.js";
import { nodeClock } from "./time.js";

const timeoutMs = 15_000;

/** The path of the API, relative to the page. */
export const prefix = document.querySelector('meta[name="raft-api"]').content;

/** The group of a service that the page's address selects; null for the default one. */
export const selectedGroup = new URLSearchParams(location.search).get("group") || null;

/** Returns the URL of a path of the API. */
const addressOf = path =>
  `${prefix}/${path}${selectedGroup ? `${path.includes("?") ? "&" : "?"}group=${encodeURIComponent(selectedGroup)}` : ""}`;

/** The token or the session that every request carries; null for none. */
let secret = null;
export const useSecret = accepted => { secret = accepted; };

/** A failed request. The message is for the user. */
export class Problem extends Error {
  /** Whether it was a change that may have happened nevertheless. */
  isUnknown = false;

  static unknown(message) {
    return Object.assign(new Problem(message), { isUnknown: true });
  }

  constructor(message, status = 0, body = {}) {
    super(message);
    this.status = status;
    this.body = body;
  }
}

/** In slow motion a request has no deadline: the user decides when time goes on. */
function deadline() {
  const controller = new AbortController();
  const check = () => nodeClock.isSlow || controller.abort(new DOMException("No response", "TimeoutError"));
  setTimeout(check, timeoutMs);
  return controller.signal;
}

/** A browser has six connections. Two carry the streams, and one must stay free for the request that lets time go on. */
const maxWaiting = 3;
let waiting = 0;

/** Sends a request to a path of the API. Throws a Problem if it fails. */
export async function send(method, path, options) {
  if (method === "GET") return freshness.watch(path, request(method, path, options));
  if (path.startsWith("dev/")) return request(method, path, options);
  if (nodeClock.isSlow && waiting >= maxWaiting)
    throw new Problem(`Nothing was sent: ${maxWaiting} requests are already waiting for the nodes. Let time run first.`);
  waiting += 1;
  return request(method, path, options).finally(() => { waiting -= 1; });
}

async function request(method, path, { body, headers, signal = deadline() } = {}) {
  if (secret) headers = { ...headers, Authorization: `Bearer ${secret}` };
  const unanswered = (message, status) => (method === "GET"
    ? new Problem(message, status)
    : Problem.unknown(`${message} It is unknown whether this was done.`));
  let answer;
  try {
    answer = await fetch(addressOf(path), { method, body, headers, cache: "no-store", signal });
  } catch (e) {
    throw unanswered(e.name === "TimeoutError"
      ? `${location.host} did not respond within ${timeoutMs / 1000} seconds.`
      : `The connection to ${location.host} failed.`);
  }
  if (answer.ok) return answer;
  if (answer.status === 401) dispatchEvent(new Event("unauthorized"));
  const problem = await answer.json().catch(() => ({}));
  if (problem.title === "Outcome unknown" && method !== "GET") throw Problem.unknown(problem.detail);

  // An error without a problem comes from a proxy, which may have passed the request on.
  const status = `${location.host} responded with status ${answer.status}.`;
  if (answer.status >= 500 && !problem.detail) throw unanswered(status, answer.status);
  throw new Problem(problem.detail ?? status, answer.status, problem);
}

/** Returns the options of a request with JSON. A POST has nothing else, so that a form on another site can't send it. */
export const asJson = body => ({ body: JSON.stringify(body), headers: { "Content-Type": "application/json" } });

export const post = (path, body = {}) => send("POST", path, asJson(body));

export const get = async path => (await send("GET", path)).json();

/** Parses JSON that is only shown again. Numbers stay as they were written, where the browser can do that. */
export function parseAsWritten(text) {
  const asWritten = (key, value, { source }) => (typeof value === "number" ? JSON.rawJSON(source) : value);
  return JSON.parse(text, JSON.rawJSON ? asWritten : undefined);
}

/** Reads from the store. In slow motion a linearizable read would add heartbeats to the picture, or wait for ever. */
export function read(path, parameters = {}) {
  const query = new URLSearchParams({ ...parameters, ...(nodeClock.isSlow ? { consistency: "stale" } : {}) }).toString();
  return send("GET", query ? `${path}?${query}` : path);
}

/** A browser resolves . and .. in a path, however they are encoded, and the request would go elsewhere. */
export function pathOf(route, name, kind) {
  if (name === "." || name === "..") throw new Problem(`A URL can't address the ${kind} “${name}”. Use another ${kind}.`);
  if (!name.isWellFormed()) throw new Problem(`The ${kind} contains half of a Unicode character. Type it again.`);
  return `${route}/${encodeURIComponent(name)}`;
}

export const keyPath = key => pathOf("kv", key, "key");

/** The operations that this process serves, as it wrote them into the page: "POST snapshot". */
export const operations = new Set(document.querySelector('meta[name="raft-operations"]').content.split(","));

/** Whether this is the view for everybody, which has no keys and no login. */
export const isStatusView = document.querySelector('meta[name="raft-view"]').content === "status";
