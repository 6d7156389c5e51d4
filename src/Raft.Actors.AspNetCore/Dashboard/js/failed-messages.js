// What replicated actors could not handle: failed messages, and stored types that the build would misread.
import { addressOf } from "./address.js";
import { AnswerLine } from "./answer-line.js";
import { get, operations, post } from "./api.js";
import { confirmed } from "./confirm.js";
import { button, byId, labelled, make, refill, renew, say, tableOf, textField } from "./dom.js";
import { PagedList, troubleOf } from "./paged-list.js";
import { dateAndTime } from "./time.js";
import { views } from "./views.js";

const maxPage = 1000;
const maxContent = 300;
const statuses = ["parked", "refused", "waiting", "retrying"];
const mayChange = operations.has("POST messages/resend");

export class FailedMessages {
  #misread = make("ul", { id: "misread", className: "problem", "aria-label": "Stored types that this build would misread" });
  #counts = make("p", { id: "failed-counts" });
  #notice = make("div", { className: "notice", hidden: true }, this.#counts, button("Show them", () => this.#reveal()));
  #title = make("h2", { id: "failed-title", textContent: "Failed messages", tabIndex: -1 });
  #none = make("p", { className: "empty", textContent: "No failed message is left." });
  #status = make("select", { id: "failed-status" }, new Option("any", ""), ...statuses.map(status => new Option(status)));
  #kind = make("select", { id: "failed-kind" });
  #name = textField({ id: "failed-name", type: "search", placeholder: "any" });
  #more = button("More messages", null, { id: "more-failed" });
  #resendAll = button("Resend all parked", () => this.#order(() => resendParked(this.#list.filter)), { id: "resend-parked" });
  #table = tableOf("failed-rows", "List of failed messages",
    ["Receiver", "Message", "Status", "Last error", ...(mayChange ? ["Actions"] : [])]);
  #rest = make("p", { id: "failed-rest", className: "aside" });
  #answer = new AnswerLine("failed-answer");
  #panel = make("div", { id: "failed-messages", hidden: true },
    make("div", { className: "buttons list-filter" },
      ...labelled("Status", this.#status), ...labelled("Kind", this.#kind), ...labelled("Name", this.#name), this.#resendAll),
    this.#table.element,
    this.#rest);
  #list = new PagedList({
    name: "failed",
    defaults: { status: "", kind: "", name: "" },
    fields: { status: this.#status, kind: this.#kind, name: this.#name },
    more: this.#more,
    readPage,
    draw: () => this.#draw(),
  });

  constructor() {
    this.#misread.hidden = true;
    this.#table.element.append(this.#more);
    byId("actor-trouble").append(this.#misread, this.#notice);
    byId("failed").append(this.#title, this.#panel, this.#none, this.#answer.element);
    views.addEventListener("change", () => this.#refresh());
  }

  /** Takes the answer about the kinds, and reads the messages only if there are some. */
  async take({ kinds, misread = [] }) {
    renew(this.#misread, misread.map(textContent => make("li", { textContent })));
    this.#misread.hidden = misread.length === 0;
    this.#offerKinds(kinds);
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
    if (!this.#panel.hidden && views.shows("failed")) await this.#list.read();
  }

  /** The rows come first, because the page can't scroll to a panel that is still empty. */
  async #reveal() {
    views.open("actors");
    await this.#refresh();
    this.#title.focus();
    byId("failed").scrollIntoView();
  }

  /** A kind that the address names stays a choice, or the filter would be invisible. */
  #offerKinds(kinds) {
    const names = new Set(["", ...kinds.map(({ kind }) => kind), this.#list.filter.kind]);
    refill(this.#kind, [...names].map(name => new Option(name || "any", name)));
    this.#list.showFilter();
  }

  #draw() {
    const { filter, shown, trouble } = this.#list;
    const receiver = Object.values(receiverOf(filter)).join(" ");
    this.#name.disabled = filter.kind === "";
    say(this.#resendAll, `Resend all parked${receiver && ` for ${receiver}`}`);
    renew(this.#table.rows, shown.map(message => this.#rowOf(message)));
    say(this.#rest, trouble ?? (shown.length === 0 ? "No failed message matches." : ""));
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
    await this.#list.read();
  }
}

/** A name counts only with its kind. */
const receiverOf = ({ kind, name }) => (!kind ? {} : name ? { kind, name } : { kind });

/** Reads what this process has: also without a leader, and without waking idle groups. */
async function readPage(filter, after, count) {
  const wanted = { status: filter.status, ...receiverOf(filter), after: after ?? "", limit: Math.min(count, maxPage) };
  const query = new URLSearchParams({ ...wanted, consistency: "stale", partial: true });
  const { messages, next, silentGroups } = await get(`messages?${query}`);
  return { items: messages, next, trouble: troubleOf(silentGroups) };
}

const historyOf = ({ attempts, failedSince, behind }) => [
  `since ${dateAndTime(failedSince)}`,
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

async function resendParked(filter) {
  let resent = 0;
  for (let after = ""; after !== null;) {
    const query = new URLSearchParams({ status: "parked", ...receiverOf(filter), ...(after ? { after } : {}) });
    const { count, next } = await (await post(`messages/resend?${query}`)).json();
    resent += count;
    after = next;
  }
  return `Resent ${resent.toLocaleString("en")} ${resent === 1 ? "message" : "messages"}.`;
}
