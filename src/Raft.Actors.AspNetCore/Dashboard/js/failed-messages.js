// What replicated actors could not handle: failed messages, and stored types that the build would misread.
import { addressOf } from "./address.js";
import { AnswerLine } from "./answer-line.js";
import { get, operations, post } from "./api.js";
import { confirmed } from "./confirm.js";
import { button, byId, labelled, make, renew, say, tableOf } from "./dom.js";
import { views } from "./views.js";

const maxRows = 50;
const maxContent = 300;
const statuses = ["parked", "refused", "waiting", "retrying"];
const mayChange = operations.has("POST messages/resend");

export class FailedMessages {
  #asked = 0;
  #misread = make("ul", { id: "misread", className: "problem", "aria-label": "Stored types that this build would misread" });
  #counts = make("p", { id: "failed-counts" });
  #notice = make("div", { className: "notice", hidden: true }, this.#counts, button("Show them", () => this.#reveal()));
  #title = make("h2", { id: "failed-title", textContent: "Failed messages", tabIndex: -1 });
  #none = make("p", { className: "empty", textContent: "No failed message is left." });
  #status = make("select", { id: "failed-status", onchange: () => this.#list() },
    new Option("any", ""), ...statuses.map(status => new Option(status)));
  #resendAll = button("Resend all parked", () => this.#order(resendParked), { id: "resend-parked" });
  #table = tableOf("failed-rows", "List of failed messages",
    ["Receiver", "Message", "Status", "Last error", ...(mayChange ? ["Actions"] : [])]);
  #rest = make("p", { id: "failed-rest", className: "aside" });
  #answer = new AnswerLine("failed-answer");
  #panel = make("div", { id: "failed-messages", hidden: true },
    make("div", { className: "buttons" }, ...labelled("Status", this.#status), this.#resendAll),
    this.#table.element,
    this.#rest);

  constructor() {
    this.#misread.hidden = true;
    byId("actor-trouble").append(this.#misread, this.#notice);
    byId("failed").append(this.#title, this.#panel, this.#none, this.#answer.element);
    views.addEventListener("change", () => this.#refresh());
  }

  /** Takes the answer about the kinds, and reads the messages only if there are some. */
  async take({ kinds, misread = [] }) {
    renew(this.#misread, misread.map(textContent => make("li", { textContent })));
    this.#misread.hidden = misread.length === 0;
    const countOf = status => kinds.reduce((sum, kind) => sum + (kind.failedMessages?.[status] ?? 0), 0);
    const counted = [...statuses, "behind"].filter(status => countOf(status) > 0);
    const counts = counted.map(status => `${countOf(status).toLocaleString("en")} ${status}`).join(", ");
    say(this.#counts, `Failed messages: ${counts}`);
    this.#resendAll.hidden = !mayChange || countOf("parked") === 0;
    this.#panel.hidden = this.#notice.hidden = counted.length === 0;
    this.#none.hidden = counted.length > 0;

    // The panel outlasts its last message, so that the answer to an order stays in sight.
    if (counted.length > 0) byId("failed").hidden = false;
    await this.#refresh();
  }

  async #refresh() {
    if (!this.#panel.hidden && views.shows("failed")) await this.#list();
  }

  /** The rows come first, because the page can't scroll to a panel that is still empty. */
  async #reveal() {
    views.open("actors");
    await this.#refresh();
    this.#title.focus();
    byId("failed").scrollIntoView();
  }

  /** Reads what this process has: also without a leader, and without waking idle groups. Only the newest request counts. */
  async #list() {
    const asked = ++this.#asked;
    const query = new URLSearchParams({ status: this.#status.value, limit: maxRows, consistency: "stale", partial: true });
    try {
      const { messages, next, silentGroups } = await get(`messages?${query}`);
      if (asked !== this.#asked) return;
      renew(this.#table.rows, messages.map(message => this.#rowOf(message)));
      say(this.#rest, silentGroups ? `The list is incomplete: there is no response from ${silentGroups.join(", ")}.`
        : next === null ? "" : `The first ${messages.length} are shown; raft messages lists all.`);
    } catch (e) {
      if (asked === this.#asked) say(this.#rest, e.message);
    }
  }

  /** The attributes make a row of another message a new row, so that no button keeps the former one's action. */
  #rowOf(failed) {
    const { id, kind, name, message, status, error, content, contentBytes, sender, reminder, steps = [] } = failed;
    const aside = textContent => make("div", { className: "aside", textContent });
    const cell = (textContent, ...more) => make("td", {}, make("div", { textContent }), ...more);
    const text = content ?? `Base64: ${contentBytes}`;
    return make("tr", { "data-id": id, "data-kind": kind, "data-name": name },
      make("td", {},
        make("a", { href: addressOf("actors", kind, name), textContent: `${kind} ${name}` }),
        aside(reminder !== null ? `reminder ${reminder}` : `from ${sender ?? "a caller"}`)),
      cell(message, make("code", { textContent: text.length > maxContent ? `${text.slice(0, maxContent)}…` : text })),
      cell(status, aside(historyOf(failed))),
      cell(error, ...steps.map(step => aside(`awaited ${step}`))),
      mayChange ? make("td", {}, make("div", { className: "buttons" },
        button("Resend", () => this.#order(() => resend(failed))),
        button("Discard", () => this.#order(() => discard(failed)), { className: "danger" }))) : null);
  }

  async #order(action) {
    await this.#answer.try(action);
    await this.#list();
  }
}

const historyOf = ({ attempts, failedSince, behind }) => [
  `since ${new Date(failedSince).toLocaleString()}`,
  ...(attempts > 0 ? [`${attempts} ${attempts === 1 ? "attempt" : "attempts"}`] : []),
  ...(behind > 0 ? [`${behind.toLocaleString("en")} behind it`] : []),
].join(", ");

const order = (verb, { id, kind, name }) => post(`messages/${id}/${verb}?${new URLSearchParams({ kind, name })}`);

async function resend(failed) {
  await order("resend", failed);
  return `${failed.message} for ${failed.kind} ${failed.name} is resent.`;
}

async function discard(failed) {
  const what = `${failed.message} for ${failed.kind} ${failed.name}`;
  const text = `${what} ends without being handled, and the messages behind it go on. This can't be undone.`;
  if (!await confirmed("Discard the message?", text, "Discard", { destroys: true })) return "";
  await order("discard", failed);
  return `${what} is discarded.`;
}

async function resendParked() {
  let resent = 0;
  for (let after = ""; after !== null;) {
    const query = new URLSearchParams({ status: "parked", ...(after ? { after } : {}) });
    const { count, next } = await (await post(`messages/resend?${query}`)).json();
    resent += count;
    after = next;
  }
  return `Resent ${resent.toLocaleString("en")} ${resent === 1 ? "message" : "messages"}.`;
}
