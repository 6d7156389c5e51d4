// The actions that change the members: add, promote, replace and remove.
import { operations, post, send } from "./api.js";
import { chosen, confirmed } from "./confirm.js";
import { learnerOf, membershipOf } from "./membership.js";

const path = nodeId => `members/${encodeURIComponent(nodeId)}`;

/** Requests a change after which too few voters may answer, if the user confirms that as well. */
async function force(problem, request) {
  const isSure = problem.body?.title === "No quorum" && await confirmed(
    "Change the members anyway?",
    `${problem.message} If you continue, the cluster stops serving until enough of these voters answer.`,
    "Change them anyway");
  if (!isSure) throw problem;
  await request("?force=true");
}

/** Requests a change. The cards show how far it is, so the answer says only what stays true when it has ended. */
async function change(tell, what, request) {
  tell(`Asking the leader to ${what}`);
  await request("").catch(problem => force(problem, request));
  return `The leader accepted the request to ${what}.`;
}

async function add(nodeId, cluster, tell) {
  const isSure = await confirmed(
    `Add ${nodeId} to the members?`,
    `The leader first sends ${nodeId} all entries. Then ${nodeId} gets a vote. Reads and writes continue meanwhile.`,
    `Add ${nodeId}`);
  return isSure ? change(tell, `add ${nodeId}`, query => post(`members${query}`, { node: nodeId })) : "";
}

async function promote(nodeId, cluster, tell) {
  const isSure = await confirmed(
    `Give ${nodeId} a vote?`,
    `${nodeId} follows without a vote. As soon as it has all entries, it counts towards a majority.`,
    `Give ${nodeId} a vote`);
  return isSure ? change(tell, `promote ${nodeId}`, query => post(`${path(nodeId)}/promote${query}`)) : "";
}

async function replace(nodeId, cluster, tell) {
  const by = await chosen(
    `Replace ${nodeId}?`,
    `The new node first gets all entries. Then it takes the place of ${nodeId}, which is removed, running or not.`,
    `Replace ${nodeId}`,
    "New node",
    substitutes(cluster));
  return by ? change(tell, `replace ${nodeId} by ${by}`, query => post(`${path(nodeId)}/replace${query}`, { by })) : "";
}

async function remove(nodeId, cluster, tell) {
  const isVoter = learnerOf(cluster, nodeId) === null;
  const rest = cluster.voters - 1;
  const isSure = await confirmed(
    `Remove ${nodeId} from the members?`,
    `${nodeId} gets no more entries. Its data stays on its disk.`
    + (isVoter ? ` ${rest} voters remain, and ${Math.floor(rest / 2) + 1} of them must be up.` : ""),
    `Remove ${nodeId}`);
  return isSure ? change(tell, `remove ${nodeId}`, query => send("DELETE", `${path(nodeId)}${query}`)) : "";
}

/** The nodes that can take the place of a voter. */
const substitutes = cluster => cluster.nodes
  .filter(node => ["waiting", "removed", "learner"].includes(membershipOf(cluster, node)))
  .map(node => node.nodeId);

/** Whether another change can begin: there is a leader, and no change is in progress. */
const isFree = cluster => operations.has("POST members") && !cluster.isPlaced && cluster.leader?.changingMembers === false;

/** The actions on a card, as in actions.js. */
export const memberActions = [
  ["add", nodeId => `Add ${nodeId} …`, add, (node, cluster) =>
    isFree(cluster) && ["waiting", "removed"].includes(membershipOf(cluster, node))],
  ["promote", nodeId => `Give ${nodeId} a vote …`, promote, (node, cluster) =>
    isFree(cluster) && learnerOf(cluster, node.nodeId) !== null],
  ["replace", nodeId => `Replace ${nodeId} …`, replace, (node, cluster) =>
    isFree(cluster) && membershipOf(cluster, node) === "voter" && substitutes(cluster).length > 0],
  ["remove", nodeId => `Remove ${nodeId} …`, remove, (node, cluster) =>
    operations.has("DELETE members/{node}") && !cluster.isPlaced && cluster.leader !== null
    && (learnerOf(cluster, node.nodeId) !== null
      || (isFree(cluster) && membershipOf(cluster, node) === "voter" && cluster.voters > 1))],
];
