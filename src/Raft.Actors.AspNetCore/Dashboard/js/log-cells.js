// The appearance and the accessible name of a log cell.
import { conditionOf } from "./cluster.js";
import { firstIndexOf } from "./log-pages.js";

const colours = 6;
const labelLength = 7;
const labels = { "open-session": "session", readmission: "readmit", "effects-delivered": "effects" };

/** As in log.css. */
export const cellWidth = 58;

/** Returns class, texts and name for an index of a node's log; null if the log has no such index. */
export function cellOf(cluster, pages, node, index) {
  const status = cluster.lastStatus(node.nodeId);
  if (!status || index > status.lastLogIndex) return null;
  if (index < firstIndexOf(status)) return { look: "compacted", text: "▤", name: "covered by the snapshot" };
  const entry = pages.entry(node.nodeId, index);
  if (!entry) return { look: "unknown", text: "·", name: "not loaded yet" };
  const stage = stageOf(status, index);
  const isDifferent = differs(cluster, pages, index, entry.term);
  return {
    look: `t${entry.term % colours} ${stage}${isDifferent ? " differs" : ""}`,
    text: `${entry.term} `,
    label: labelOf(entry),
    name: `term ${entry.term} ${labelOf(entry)}, ${stage}${isDifferent ? ", differs between nodes" : ""}`,
    title: describe(entry),
  };
}

/** The key, or the kind of an entry without one. Long keys keep their end, because that is where keys usually differ. */
function labelOf({ key, kind }) {
  const letters = [...key ?? labels[kind] ?? kind];
  return letters.length > labelLength ? `…${letters.slice(1 - labelLength).join("")}` : letters.join("");
}

/** Says why a row shows no entry from one index to another, such as "ends at 76, unreachable"; null if it shows some. */
export function whyEmpty(cluster, pages, node, from, to) {
  const status = cluster.lastStatus(node.nodeId);
  const { word } = conditionOf(cluster, node);
  if (!status) return word;
  const end = Math.min(to, status.lastLogIndex);
  for (let index = from; index <= end; index++) if (cluster.isUp(node) || pages.entry(node.nodeId, index)) return null;
  return `ends at ${status.lastLogIndex.toLocaleString("en")}, ${word.replace("follower, ", "").replace("follower", "behind")}`;
}

export function stageOf(status, index) {
  return index <= status.lastApplied ? "applied" : index <= status.commitIndex ? "committed" : "appended";
}

/** Whether another node has an entry with another term at this index (Raft §5.3: same index and term, same entry). */
function differs(cluster, pages, index, term) {
  return cluster.nodes.some(({ nodeId }) => {
    const status = cluster.lastStatus(nodeId);
    const other = status && index <= status.lastLogIndex ? pages.entry(nodeId, index) : undefined;
    return other !== undefined && other.term !== term;
  });
}

export function describe(entry) {
  if (entry.command) return entry.command;
  return entry.kind === "no-op" ? "no-op: the first entry of a leader's term" : entry.kind;
}
