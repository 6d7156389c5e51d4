// The groups of a service and their processes, also groups that are created while the page is open.
import { get, selectedGroup } from "./api.js";
import { byId, make, renew, say, tableOf } from "./dom.js";
import { GroupBar, linkToGroup } from "./group-bar.js";
import { poll } from "./poll.js";
import { isWeakened, processesOf } from "./service-story.js";
import { views } from "./views.js";

const pause = 5_000;

/** The list asks every node of every group, and with placement there may be thousands. */
const pausePerPlaced = 100;

export class Groups {
  #summary;
  #onPlacement;
  #onBackup;
  #isKnown = false;
  #bar = new GroupBar();
  #groups = tableOf("group-rows", "Groups", ["Group", "State", "Leader", "Members", "Kind", "#Commit index"]);
  #processes = tableOf("process-rows", "Processes and their groups", ["Process", "State", "#Replicas", "#Leads"]);

  /** If the service has placement, `onPlacement` is called once, with a function that returns the link to a group. */
  constructor(summary, onPlacement, onBackup) {
    this.#summary = summary;
    this.#onPlacement = onPlacement;
    this.#onBackup = onBackup;
  }

  /** Every view needs one answer, for the name of its group. */
  start() {
    byId("groups").append(this.#groups.element);
    byId("group-processes").append(this.#processes.element);
    poll(() => views.shows("service") || (!this.#isKnown && !document.hidden), () => this.#refresh(), pause);
  }

  async #refresh() {
    try {
      return this.#draw(await get("groups"));
    } catch (e) {
      this.#onBackup(null);
      this.#summary.fail("groups", e.message);
      return pause;
    }
  }

  /** Returns the pause until the next request. */
  #draw({ groups, defaultGroup, allGroups, placement, backup }) {
    this.#onBackup(backup);
    const linkTo = name => linkToGroup(name, defaultGroup, "nodes");
    if (placement) {
      this.#onPlacement?.(linkTo);
      this.#onPlacement = null;
    }
    const shown = selectedGroup ?? defaultGroup;
    this.#isKnown = groups.some(group => group.name === shown);
    this.#bar.take({ shown, isKnown: this.#isKnown, defaultGroup, names: allGroups ? groups.map(group => group.name) : [] });

    const listed = groups.filter(group => !(group.placed && allGroups));
    byId("groups").hidden = !allGroups && groups.length < 2 && this.#isKnown;
    if (listed.length < groups.length) say(byId("groups-title"), "Groups that are not placed");
    renew(this.#groups.rows, listed.map(group => groupRow(
      group, allGroups ? linkTo(group.name) : make("span", {}, group.name === shown ? `${group.name} (shown)` : group.name))));
    byId("group-processes").hidden = !allGroups || placement;
    renew(this.#processes.rows, processesOf(listed).map(processRow));
    this.#summary.takeGroups(listed, placement, groups.filter(group => group.alarms?.length > 0));
    return Math.max(pause, (groups.length - listed.length) * pausePerPlaced);
  }
}

const text = (textContent, className = "") => make("td", { className, textContent });

const state = (word, reason = "") =>
  make("td", {}, make("span", { className: "role", textContent: word }), make("p", { className: "reason", textContent: reason }));

function groupRow({ kind, leaderId, members, commitIndex, problems, alarms = [] }, name) {
  const [look, word] = !leaderId ? ["trouble", "no leader"] : alarms.length > 0 ? ["trouble", "alarm"]
    : isWeakened({ members, problems }) ? ["waiting", "degraded"] : ["well", "ok"];
  return make("tr", { className: `is-${look}` },
    make("th", { scope: "row" }, name),
    state(word, [...alarms, ...problems].join(" ")),
    text(leaderId ?? "none"),
    text(members.join(", "), "voters"),
    text(kind ?? "–"),
    text(commitIndex.toLocaleString("en"), "number"));
}

function processRow({ nodeId, replicas, served, leaderships }) {
  const [look, word] = served === replicas ? ["well", "up"]
    : served === 0 ? ["trouble", "down"] : ["waiting", `serves ${served} of ${replicas}`];
  return make("tr", { className: `is-${look}`, "data-process": nodeId },
    make("th", { scope: "row", textContent: nodeId }),
    state(word),
    text(replicas.toLocaleString("en"), "number"),
    text(leaderships.toLocaleString("en"), "number"));
}
