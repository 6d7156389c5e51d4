// Connects the parts of the page.
import { actions } from "./actions.js";
import { Actors } from "./actors.js";
import { isStatusView, operations } from "./api.js";
import { watchAudit } from "./audit.js";
import { showBackup } from "./backup-line.js";
import { Cluster } from "./cluster.js";
import { byId, onNextFrame, refill, make, say } from "./dom.js";
import { EventStream } from "./event-stream.js";
import { Events } from "./events.js";
import { FailedMessages } from "./failed-messages.js";
import { Faults } from "./faults.js";
import { freshness } from "./freshness.js";
import { showFreshness } from "./freshness-marks.js";
import { Groups } from "./groups.js";
import { History } from "./history.js";
import { Kinds } from "./kinds.js";
import { LogView } from "./log-view.js";
import { logIn, offerSecurePage } from "./login.js";
import { memberActions } from "./member-actions.js";
import { Methods } from "./methods.js";
import { Nodes } from "./nodes.js";
import { Placement } from "./placement.js";
import { Running } from "./running.js";
import { Store } from "./store.js";
import { alarmsOf, storyOf, storyWithout } from "./story.js";
import { showStory, withWarnings } from "./story-panel.js";
import { Summary } from "./summary.js";
import { offerThemes } from "./themes.js";
import { nodeClock } from "./time.js";
import { offersFor, viewsOf } from "./view-list.js";
import { views } from "./views.js";
import { Workflows } from "./workflows.js";

offerThemes(byId("theme"));
byId("help-open").onclick = () => byId("help").showModal();

if (isStatusView) offerSecurePage();
const caller = isStatusView ? { role: "none" } : operations.has("GET whoami") ? await logIn() : { role: "admin" };
const offers = offersFor(caller);
byId("login").remove();

const cluster = new Cluster();
const nodes = new Nodes(cluster, caller.role === "admin" ? [...actions, ...memberActions] : []);
const log = new LogView(cluster);
const history = new History();
const events = new Events();
const summary = new Summary();
const store = offers.store ? new Store(caller) : null;
const faults = offers.faults ? new Faults(cluster, () => draw()) : null;
const stream = new EventStream("events");

/** From the running commands, which only some views keep up to date. */
let warningsOfActors = [];

function startActors() {
  const actors = new Actors();
  const failed = new FailedMessages();
  const workflows = new Workflows();
  actors.start();
  workflows.start();
  new Kinds(answer => {
    actors.takeKinds(answer.kinds);
    workflows.takeKinds(answer.kinds);
    return failed.take(answer);
  }).start();
  new Running(warnings => {
    warningsOfActors = warnings;
    summary.takeWarnings(warnings);
    draw();
  }).start();
  new Methods().start();
}

function startPlacement(linkTo) {
  cluster.isPlaced = true;
  draw();
  if (offers.allGroups) new Placement(summary, linkTo).start();
}

/** From the list of groups, which only the overview keeps up to date. */
let backupOfService = null;

function takeBackup(backup) {
  backupOfService = backup;
  draw();
}

/** When the connection was lost, or null; and when the last event arrived. */
let lostSince = null;
let heardAt = new Date();

const draw = onNextFrame(() => {
  document.title = titleOf(views.current);
  if (cluster.nodes.length > 0) freshness.takeCluster(cluster);
  showFreshness();
  if (!offers.cluster) return;
  tell();
  nodes.draw();
  faults?.draw();
  log.draw();
  if (cluster.leader) store?.takeCommitIndex(readableIndex());
});

/** In slow motion the keys come from this node's own state, which lags behind the leader's. */
const readableIndex = () => (nodeClock.isSlow ? cluster.lastStatus(cluster.seenFrom)?.lastApplied : cluster.leader.commitIndex);

function tell() {
  const warnings = views.shows("running") ? warningsOfActors : [];
  showStory(byId("story"), lostSince ? storyWithout(lostSince) : withWarnings(storyOf(cluster), warnings));
  const alarms = alarmsOf(cluster);
  byId("alarms").hidden = alarms.length === 0;
  refill(byId("alarms"), alarms.map(textContent => make("p", { className: "server-warning", textContent })));
  showBackup(cluster, views.shows("service") ? backupOfService : null);
  const id = cluster.nodes.map(node => node.status?.clusterId).find(Boolean);
  const seenFrom = cluster.seenFrom ?? (cluster.isPlaced ? "this process" : "the gateway");
  say(byId("seen-from"), `Seen from ${seenFrom}${id && isAboutOneGroup(views.current) ? `, cluster ${id}` : ""}`);
}

const isAboutOneGroup = view => offers.cluster && (!offers.allGroups || view.panels.includes("story"));

function titleOf(view) {
  if (lostSince) return "No connection · Raft.Akka";
  const leadership = cluster.leader ? `${cluster.leader.nodeId} leads` : "No leader";
  return [view.title, ...(isAboutOneGroup(view) ? [leadership] : []), "Raft.Akka"].join(" · ");
}

function showConnection(state) {
  lostSince = state === "lost" ? lostSince ?? heardAt : null;
  summary.takeLost(lostSince && storyWithout(lostSince));
  freshness.takeConnection(state);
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
stream.addEventListener("sample", ({ detail }) => {
  history.takeSample(detail);

  // In a quiet group nothing else would have an outdated panel read again.
  if (freshness.outdated.size > 0) draw();
});
stream.addEventListener("heard", () => { heardAt = new Date(); });
views.addEventListener("change", draw);
freshness.addEventListener("change", draw);

if (offers.actors) startActors();
if (offers.audit) watchAudit();
views.start(viewsOf(offers));
store?.restoreDraft();
if (offers.groups) new Groups(summary, startPlacement, takeBackup).start();

// The stream runs in every view, for the alarms.
if (offers.cluster) stream.start();
else store.poll(showConnection);
