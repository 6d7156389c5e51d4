// The actions of a node: become leader, or take a snapshot.
import { operations, post } from "./api.js";
import { sizeOf } from "./bytes.js";
import { confirmed } from "./confirm.js";

async function transfer(nodeId, cluster, tell) {
  const isSure = await confirmed(
    `Make ${nodeId} the leader?`,
    `The leader first sends ${nodeId} all missing entries, then makes it start an election immediately. Writes pause for a `
    + "moment; none is lost.",
    `Make ${nodeId} lead`);
  if (!isSure) return "";
  tell(`Transferring leadership to ${nodeId}`);
  const done = await (await post("leadership/transfer", { to: nodeId })).json();
  return done.from === done.to
    ? `${done.to} already led term ${done.term}.`
    : `${done.from} transferred leadership to ${done.to} for term ${done.term}.`;
}

async function snapshot(nodeId, cluster, tell) {
  const isSure = await confirmed(
    `Take a snapshot on ${nodeId}?`,
    `${nodeId} writes its state to disk and drops the log entries that the snapshot covers.`,
    "Take snapshot");
  if (!isSure) return "";
  tell(`Taking a snapshot on ${nodeId}`);
  const { index, bytes } = await (await post(`snapshot?node=${encodeURIComponent(nodeId)}`)).json();
  return `${nodeId} took a snapshot of ${sizeOf(bytes)}, up to index ${index.toLocaleString("en")}.`;
}

/**
 * The actions on a card: name, text of the button, function, and whether the action is possible on a node and the API has it.
 * The function gets the node's name, the cluster, and a function to tell its progress. It returns how it has ended.
 */
export const actions = [
  ["transfer", nodeId => `Make ${nodeId} leader …`, transfer, (node, cluster) =>
    operations.has("POST leadership/transfer") && cluster.isUp(node) && cluster.isVoter(node.nodeId)
    && cluster.leader !== null && cluster.leader.nodeId !== node.nodeId],
  ["snapshot", nodeId => `Snapshot of ${nodeId} …`, snapshot, (node, cluster) =>
    operations.has("POST snapshot") && cluster.isUp(node)],
];
