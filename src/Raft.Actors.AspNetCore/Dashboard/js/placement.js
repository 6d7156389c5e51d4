// The placement of a service: its processes, the moves, the plan, and drains. The answers come from all processes.
import { AnswerLine } from "./answer-line.js";
import { get, operations, send } from "./api.js";
import { confirmed } from "./confirm.js";
import { byId, make, refill, renew, say, tableOf } from "./dom.js";
import { PlacedGroups } from "./placed-groups.js";
import { counted, moveRow, processRow } from "./placement-rows.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 2000;
const maxPlanned = 100;

export class Placement {
  #mayDrain = operations.has("PUT placement/drained/{node}");
  #asked = 0;
  #summary;
  #groups;
  #about = make("p", { className: "aside", role: "status" });
  #answer = new AnswerLine("drain-answer");
  #processes = tableOf("processes", "Processes", [
    "Process", "State", "Zone", "Machine", "#Replicas", "#Leads", "#Size", "#Writes/s", "#Memory", "#CPU",
    ...(this.#mayDrain ? ["Action"] : [])]);
  #moves = tableOf("moves", "Moves under way", ["Moving group", "From", "To", "Reason", "#Copied"]);
  #planned = tableOf("planned", "Planned moves", ["Group", "From", "To", "Reason"]);
  #planNotes = make("div", { id: "plan-notes", className: "aside" });
  #plan = make("details", {}, make("summary", { textContent: "Plan" }), this.#planNotes, this.#planned.element);

  /** `linkTo` returns the link to the page of a group. */
  constructor(summary, linkTo) {
    this.#summary = summary;
    this.#groups = new PlacedGroups(linkTo);
  }

  start() {
    this.#moves.element.hidden = this.#planned.element.hidden = true;
    this.#processes.rows.addEventListener("click", ({ target }) => this.#act(target.dataset));
    this.#plan.addEventListener("toggle", () => this.#refresh());
    byId("placement").append(
      this.#about, this.#processes.element, this.#answer.element, this.#moves.element, this.#plan, this.#groups.element);
    byId("placement").hidden = false;
    poll(() => views.shows("placement"), () => this.#refresh(), pause);
  }

  /** A plan costs more than a look, so it is made only while it is open. Of concurrent requests only the newest counts. */
  async #refresh() {
    const asked = ++this.#asked;
    try {
      const [placement, plan] = await Promise.all([get("placement"), this.#plan.open ? get("placement/plan") : null]);
      if (asked !== this.#asked) return;
      this.#draw(placement);
      this.#summary.takePlacement(placement);
      if (plan) this.#drawPlan(plan);
    } catch (e) {
      this.#tell(e.message, true);
      this.#summary.fail("placement", e.message);
    }
  }

  #draw({ planner, processes, groups, moves }) {
    processes.sort((a, b) => a.nodeId.localeCompare(b.nodeId, "en", { numeric: true }));
    this.#tell(
      planner
        ? `${planner} plans. ${counted(moves.length, "move")} under way.`
        : "The system group has no leader, so nothing moves. The other groups serve.",
      !planner);
    renew(this.#processes.rows, processes.map(process => processRow(process, this.#mayDrain)));
    this.#moves.element.hidden = moves.length === 0;
    renew(this.#moves.rows, moves.map(move => moveRow(move, true)));
    this.#groups.take(processes, groups, moves);
  }

  #drawPlan({ moves, problems }) {
    const rest = moves.length > maxPlanned ? ` These are the first ${maxPlanned}.` : "";
    refill(this.#planNotes, [
      make("p", { textContent: `${counted(moves.length, "move")} planned after those under way.${rest}` }),
      ...problems.map(textContent => make("p", { className: "problem", textContent }))]);
    this.#planned.element.hidden = moves.length === 0;
    renew(this.#planned.rows, moves.slice(0, maxPlanned).map(move => moveRow(move, false)));
  }

  async #act({ action, node }) {
    if (!action) return;
    await this.#answer.try(() => (action === "drain" ? this.#drain(node) : this.#undo(node)));
    await this.#refresh();
  }

  async #drain(node) {
    const { moves, problems } = await get(`placement/plan?drain=${encodeURIComponent(node)}`);
    const own = moves.filter(move => move.from === node);
    const isSure = await confirmed(
      `Drain ${node}?`,
      `All replicas move off ${node} while the groups serve, and it gets none until the drain is undone. `
      + `${counted(own.length, "move")} planned for it. ${problems.join(" ")}`,
      `Drain ${node}`);
    if (!isSure) return "";
    await send("PUT", `placement/drained/${encodeURIComponent(node)}`);
    return `${node} can be stopped when its state is drained.`;
  }

  async #undo(node) {
    const isSure = await confirmed(
      `Undo the drain of ${node}?`, `${node} takes its share again, so replicas move to it.`, "Undo the drain");
    if (!isSure) return "";
    await send("DELETE", `placement/drained/${encodeURIComponent(node)}`);
    return `${node} takes its share again.`;
  }

  #tell(text, isProblem) {
    this.#about.classList.toggle("problem", isProblem);
    say(this.#about, text);
  }
}
