// A live event stream of the API. It reconnects automatically for as long as the page is open.
import { send } from "./api.js";

const retryAfter = 1000;
const silence = 6000;

/** Dispatches a CustomEvent for each event, "heard" for any of them, and "connection" with "live" or "lost". */
export class EventStream extends EventTarget {
  #source = null;
  #watch = 0;
  #retry = 0;
  #isLive = false;
  #path;

  constructor(path) {
    super();
    this.#path = path;
  }

  /** A hidden page closes its connection, because a browser opens only six per server. */
  start() {
    document.addEventListener("visibilitychange", () => (document.hidden ? this.#close() : this.#open()));
    if (!document.hidden) this.#open();
  }

  /** An EventSource could not send the token. */
  async #open() {
    this.#close();
    const { signal } = this.#source = new AbortController();
    this.#expectMore();
    try {
      const text = (await send("GET", this.#path, { signal })).body.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = "", part; !(part = await text.read()).done;) {
        const events = (rest + part.value).split("\n\n");
        rest = events.pop();
        for (const event of events) this.#take(event.split("\n"));
      }
    } catch {
      // Every end is a lost connection.
    }
    if (!signal.aborted) this.#lost();
  }

  #take(lines) {
    const field = name => lines.find(line => line.startsWith(`${name}: `))?.slice(name.length + 2);
    const kind = field("event");
    if (!kind) return;
    this.#expectMore();
    this.#tell("heard");
    if (!this.#isLive) this.#tell("connection", "live");
    this.#isLive = true;
    this.#tell(kind, JSON.parse(field("data")));
  }

  #close() {
    clearTimeout(this.#watch);
    clearTimeout(this.#retry);
    this.#source?.abort();
    this.#source = null;
    this.#isLive = false;
  }

  /** The server sends an event every few seconds, so silence means that the connection is dead, error or not. */
  #expectMore() {
    clearTimeout(this.#watch);
    this.#watch = setTimeout(() => this.#lost(), silence);
  }

  #lost() {
    this.#close();
    this.#tell("connection", "lost");
    this.#retry = setTimeout(() => this.#open(), retryAfter);
  }

  #tell(kind, detail = null) {
    this.dispatchEvent(new CustomEvent(kind, { detail }));
  }
}
