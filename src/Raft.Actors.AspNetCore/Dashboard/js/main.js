// Connects the parts of the page.
import { actions } from "./actions.js";
import { Actors } from "./actors.js";
import { isStatusView, operations, selectedGroup } from "./api.js";
import { watchAudit } from "./audit.js";
import { Cluster } from "./cluster.js";
import { byId, mark, onNextFrame, refill, make, say } from "./dom.js";
import { Editor } from "./editor.js";
import { EventStream } from "./event-stream.js";
import { Events } from "./events.js";
import { Faults } from "./faults.js";
import { watchGroups } from "./groups.js";
import { History } from "./history.js";
import { KeyList } from "./key-list.js";
import { LogView } from "./log-view.js";
import { logIn, offerSecurePage } from "./login.js";
import { memberActions } from "./member-actions.js";
import { Nodes } from "./nodes.js";
import { Placement } from "./placement.js";
import { alarmsOf, storyOf, storyWithout } from "./story.js";
import { offerThemes } from "./themes.js";
import { nodeClock } from "./time.js";

offerThemes(byId("theme"));
byId("help-open").onclick = () => byId("help").showModal();

if (isStatusView) offerSecurePage();
const role = isStatusView ? "none" : operations.has("GET whoami") ? (await logIn()).role : "admin";
byId("login").remove();
if (role === "admin" && operations.has("GET audit")) watchAudit();

const cluster = new Cluster();
const nodes = new Nodes(cluster, role === "admin" ? [...actions, ...memberActions] : []);
const log = new LogView(cluster);
const history = new History();
const events = new Events();
const store = operations.has("PUT kv/{**key}") && !selectedGroup ? startStore() : null;
const faults = operations.has("GET dev/faults") ? new Faults(cluster, () => draw()) : null;
const stream = new EventStream("events");
if (operations.has("GET kinds")) new Actors().start();

/** Shows the keys, if the state machine is the key-value store and this page may change them. */
function startStore() {
  byId("store").hidden = false;
  const keys = new KeyList(key => editor.open(key), found => editor.compare(found));
  const editor = new Editor(key => keys.select(key));
  return keys;
}

function startPlacement(linkTo) {
  cluster.isPlaced = true;
  draw();
  if (operations.has("GET placement")) new Placement(linkTo).start();
}

/** When the connection was lost, or null; and when the last event arrived. */
let lostSince = null;
let heardAt = new Date();

const draw = onNextFrame(() => {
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

stream.addEventListener("connection", ({ detail }) => {
  mark(byId("connection"), "data-state", detail);
  say(byId("connection"), connections[detail]);
  lostSince = detail === "lost" ? lostSince ?? heardAt : null;
  document.body.classList.toggle("is-stale", lostSince !== null);
  byId("controls").disabled = lostSince !== null;
  byId("confirm-yes").disabled = lostSince !== null;
  draw();
});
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
stream.start();
if (operations.has("GET groups")) watchGroups(startPlacement);
draw();
