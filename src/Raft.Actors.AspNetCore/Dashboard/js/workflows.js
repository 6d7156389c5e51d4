// The list of workflows, and the notice of paused ones. The address says which workflow is open.
import { addressOf } from "./address.js";
import { AnswerLine } from "./answer-line.js";
import { get } from "./api.js";
import { button, byId, labelled, make, refill, renew, say } from "./dom.js";
import { PagedList } from "./paged-list.js";
import { poll } from "./poll.js";
import { dateAndTime, timeOfDay } from "./time.js";
import { views } from "./views.js";
import { mayChange, resumeAll } from "./workflow-orders.js";
import { WorkflowPanel } from "./workflow-panel.js";

const maxPage = 1000;
const statuses = ["running", "undoing", "paused", "done", "undone", "terminated"];

export class Workflows {
  #counts = make("p", { id: "paused-counts" });
  #notice = make("div", { className: "notice", hidden: true }, this.#counts, button("List them", () => this.#showPaused()));
  #status = make("select", { id: "workflow-status" }, new Option("any", ""), ...statuses.map(status => new Option(status)));
  #kind = make("select", { id: "workflow-kind" });
  #more = button("More workflows", null, { id: "more-workflows" });
  #resumeAll = button("", () => this.#order(() => resumeAll(this.#list.filter.kind)), { id: "resume-paused", hidden: true });
  #rows = make("ul", { id: "workflow-list", className: "keys" });
  #rest = make("p", { id: "workflow-rest", className: "aside" });
  #answer = new AnswerLine("workflow-answer");
  #panel = new WorkflowPanel(action => this.#order(action), () => this.#list.read());
  #list = new PagedList({
    name: "workflows",
    defaults: { status: "", kind: "" },
    fields: { status: this.#status, kind: this.#kind },
    more: this.#more,
    readPage: (filter, after, count) => this.#readPage(filter, after, count),
    draw: () => this.#draw(),
  });
  /** The number of paused workflows by their kinds; null before the first answer. */
  #paused = null;
  #readAt = null;

  start() {
    byId("actor-trouble").append(this.#notice);
    byId("workflows").append(
      make("div", { className: "buttons list-filter" },
        ...labelled("Status", this.#status), ...labelled("Kind", this.#kind),
        button("Refresh", () => Promise.all([this.#list.read(), this.#panel.refresh()])), this.#resumeAll),
      this.#answer.element,
      make("div", { className: "actor-columns" },
        make("div", {},
          make("div", { className: "scroll", role: "region", "aria-label": "List of workflows", tabIndex: 0 },
            this.#rows, this.#more),
          this.#rest),
        this.#panel.element));
    byId("workflows").hidden = false;
    views.onAddress("workflows", ([kind, ...id]) => {
      this.#panel.open(kind, id.join("/"));
      this.#draw();
    });

    // The list is not repeated: it asks the leader of every group, and its pages would move under the reader.
    let wasShown = false;
    views.addEventListener("change", () => {
      if (views.shows("workflows") && !wasShown) this.#list.read();
      wasShown = views.shows("workflows");
    });
    poll(() => views.shows("workflows"), () => this.#panel.follow());
  }

  /** Takes the answer about the kinds, and reads the list again if other numbers are paused. */
  takeKinds(kinds) {
    const own = kinds.filter(({ pausedWorkflows }) => pausedWorkflows !== undefined);
    const [former, paused] = [this.#paused, new Map(own.map(({ kind, pausedWorkflows }) => [kind, pausedWorkflows]))];
    this.#paused = paused;
    const counted = [...paused].filter(([, count]) => count > 0);
    say(this.#counts, `Paused workflows: ${counted.map(([kind, count]) => `${count.toLocaleString("en")} ${kind}`).join(", ")}`);
    this.#notice.hidden = counted.length === 0;

    // A kind that the address names stays a choice, or the filter would be invisible.
    const names = new Set(["", ...paused.keys(), this.#list.filter.kind]);
    refill(this.#kind, [...names].map(name => new Option(name || "any", name)));
    this.#list.showFilter();
    this.#panel.kinds = new Set(paused.keys());
    this.#draw();
    if (former && JSON.stringify([...former]) !== JSON.stringify([...paused]) && views.shows("workflows")) this.#list.read();
  }

  #showPaused() {
    this.#list.filterBy({ status: "paused", kind: "" });
    views.open("workflows");
  }

  async #readPage(filter, after, count) {
    const query = new URLSearchParams({ ...filter, after: after ?? "", limit: Math.min(count, maxPage) });
    const { workflows, next } = await get(`workflows?${query}`);
    this.#readAt = new Date();
    return { items: workflows, next };
  }

  #draw() {
    const { filter, shown, trouble, isRead } = this.#list;
    const hasPaused = this.#paused?.entries().some(([kind, count]) => count > 0 && ["", kind].includes(filter.kind));
    this.#resumeAll.hidden = !mayChange || !hasPaused;
    say(this.#resumeAll, `Resume all paused${filter.kind && ` of ${filter.kind}`} …`);
    const focused = this.#rows.contains(document.activeElement) ? document.activeElement.href : null;
    renew(this.#rows, shown.map(workflow => this.#rowOf(workflow)));
    [...this.#rows.querySelectorAll("a")].find(link => link.href === focused)?.focus({ preventScroll: true });
    say(this.#rest, trouble ?? (!isRead ? "Reading …"
      : this.#paused?.size === 0 ? "This service has no workflows."
      : `${shown.length === 0 ? "No workflow matches" : "The newest first"}, as of ${timeOfDay(this.#readAt)}.`));
  }

  #rowOf({ kind, id, status, startedAt }) {
    const current = this.#panel.shows(kind, id) ? { "aria-current": true } : {};
    return make("li", {}, make("a", { href: addressOf("workflows", kind, id), ...current },
      make("span", { className: "key-name", textContent: `${kind} ${id}` }),
      make("span", { className: "aside" },
        make("span", { className: status === "paused" ? "is-trouble" : "", textContent: status }),
        make("span", { textContent: `, started ${dateAndTime(startedAt)}` }))));
  }

  async #order(action) {
    await this.#answer.try(action);
    await Promise.all([this.#list.read(), this.#panel.refresh()]);
  }
}
