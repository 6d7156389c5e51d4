// Connects the parts of the page.
import { actions } from "./actions.js";
import { Actors } from "./actors.js";
import { isStatusView, operations, selectedGroup } from "./api.js";
import { watchAudit } from "./audit.js";
import { Cluster } from "./cluster.js";
import { byId, mark, onNextFrame, refill, make, say } from "./dom.js";
import { EventStream } from "./event-stream.js";
import { Events } from "./events.js";
import { Faults } from "./faults.js";
import { watchGroups } from "./groups.js";
import { History } from "./history.js";
import { LogView } from "./log-view.js";
import { logIn, offerSecurePage } from "./login.js";
import { memberActions } from "./member-actions.js";
import { Nodes } from "./nodes.js";
import { Placement } from "./placement.js";
import { Store } from "./store.js";
import { alarmsOf, storyOf, storyWithout } from "./story.js";
import { offerThemes } from "./themes.js";
import { nodeClock } from "./time.js";

offerThemes(byId("theme"));
byId("help-open").onclick = () => byId("help").showModal();

if (isStatusView) offerSecurePage();
const caller = isStatusView ? { role: "none" } : operations.has("GET whoami") ? await logIn() : { role: "admin" };
const { role } = caller;

/** A token with prefixes may see only the store. */
const isLimited = Boolean(caller.prefixes);
byId("login").remove();
if (role === "admin" && operations.has("GET audit")) watchAudit();

const cluster = new Cluster();
const nodes = new Nodes(cluster, role === "admin" ? [...actions, ...memberActions] : []);
const log = new LogView(cluster);
const history = new History();
const events = new Events();
const store = operations.has("GET kv") && !selectedGroup ? new Store(caller) : null;
const faults = !isLimited && operations.has("GET dev/faults") ? new Faults(cluster, () => draw()) : null;
const stream = new EventStream("events");
if (operations.has("GET kinds")) new Actors().start();

function startPlacement(linkTo) {
  cluster.isPlaced = true;
  draw();
  if (operations.has("GET placement")) new Placement(linkTo).start();
}

/** When the connection was lost, or null; and when the last event arrived. */
let lostSince = null;
let heardAt = new Date();

const draw = onNextFrame(() => {
  if (isLimited) return;
  tell();
  nodes.draw();
  faults?.draw();
  log.draw();
  if (cluster.leader) store?.takeCommitIndex(readableIndex());
});

/** In slow motion the keys come from this node's own state, which lags behind the leader's. */
const readableIndex = () => (nodeClock.isSlow ? cluster.lastStatus(cluster.seenFrom)?.lastApplied : cluster.leader.commitIndex);

function tell() {
  const { look, headline, remarks } = lostSince ? storyWithout(lostSince) : storyOf(cluster);
  mark(byId("story"), "data-look", look);
  say(byId("headline"), headline);
  refill(byId("remarks"), remarks.map(textContent => make("li", { textContent })));
  const alarms = alarmsOf(cluster);
  byId("alarms").hidden = alarms.length === 0;
  refill(byId("alarms"), alarms.map(textContent => make("p", { className: "server-warning", textContent })));
  const id = cluster.nodes.map(node => node.status?.clusterId).find(Boolean);
  const seenFrom = cluster.seenFrom ?? (cluster.isPlaced ? "this process" : "the gateway");
  say(byId("seen-from"), `Seen from ${seenFrom}${id ? `, cluster ${id}` : ""}`);
  const leadership = cluster.leader ? `${cluster.leader.nodeId} leads` : "No leader";
  document.title = `${lostSince ? "No connection" : leadership} · Raft.Akka`;
}

const connections = {
  live: "Live",
  lost: "Connection lost, reconnecting …",
};

function showConnection(state) {
  mark(byId("connection"), "data-state", state);
  say(byId("connection"), connections[state]);
  lostSince = state === "lost" ? lostSince ?? heardAt : null;
  document.body.classList.toggle("is-stale", lostSince !== null);
  byId("controls").disabled = lostSince !== null;
  byId("confirm-yes").disabled = lostSince !== null;
  draw();
}

stream.addEventListener("connection", ({ detail }) => showConnection(detail));
stream.addEventListener("cluster", ({ detail }) => {
  cluster.takeAll(detail);
  history.takeAll(detail.history, detail.events);
  events.takeAll(detail.events);
  draw();
});
stream.addEventListener("node", ({ detail }) => {
  cluster.takeNode(detail);
  draw();
});
stream.addEventListener("transition", ({ detail }) => {
  events.take(detail);
  history.takeEvent(detail);
  faults?.refresh();
});
stream.addEventListener("sample", ({ detail }) => history.takeSample(detail));
stream.addEventListener("heard", () => { heardAt = new Date(); });
if (isLimited) store.poll(showConnection);
else stream.start();
if (operations.has("GET groups")) watchGroups(startPlacement);
draw();
