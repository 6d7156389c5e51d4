// The actions of a node: become leader, or take a snapshot.
import { operations, post } from "./api.js";
import { confirmed } from "./confirm.js";
import { byId, say } from "./dom.js";

/** Shows the result of an action below the cards. */
export const answer = (text, isProblem = false) => {
  byId("action-answer").classList.toggle("problem", isProblem);
  say(byId("action-answer"), text);
};

async function transfer(nodeId) {
  const isSure = await confirmed(
    `Make ${nodeId} the leader?`,
    `The leader first sends ${nodeId} all missing entries, then makes it start an election immediately. Writes pause for a `
    + "moment; none is lost.",
    `Make ${nodeId} lead`);
  if (!isSure) return;
  answer(`Transferring leadership to ${nodeId} …`);
  try {
    const done = await (await post("leadership/transfer", { to: nodeId })).json();
    answer(done.from === done.to
      ? `${done.to} already leads in term ${done.term}.`
      : `${done.from} transferred leadership to ${done.to}, which leads in term ${done.term}.`);
  } catch (e) {
    answer(e.message, true);
  }
}

async function snapshot(nodeId) {
  const isSure = await confirmed(
    `Take a snapshot on ${nodeId}?`,
    `${nodeId} writes its state to disk and drops the log entries that the snapshot covers.`,
    "Take snapshot");
  if (!isSure) return;
  try {
    await post(`snapshot?node=${encodeURIComponent(nodeId)}`);
    answer(`Taking a snapshot on ${nodeId} …`);
  } catch (e) {
    answer(e.message, true);
  }
}

/**
 * The actions on a card: name, text of the button, function, and whether the action is possible on a node and the API has it.
 */
export const actions = [
  ["transfer", nodeId => `Make ${nodeId} leader …`, transfer, (node, cluster) =>
    operations.has("POST leadership/transfer") && cluster.isUp(node) && cluster.isVoter(node.nodeId)
    && cluster.leader !== null && cluster.leader.nodeId !== node.nodeId],
  ["snapshot", nodeId => `Snapshot of ${nodeId} …`, snapshot, (node, cluster) =>
    operations.has("POST snapshot") && cluster.isUp(node)],
];
