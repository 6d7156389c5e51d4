// What an operator can order of workflows, each after a question that says what it does.
import { operations, pathOf, post } from "./api.js";
import { confirmed } from "./confirm.js";

export const mayChange = operations.has("POST workflows/resume");

const resuming = "A step that has failed runs again, with the same key and all of its attempts.";

/** `isFor` says whether an order is offered for a workflow that has not ended. The dialog's other button says "Cancel" too. */
export const orders = [
  { verb: "resume", label: "Resume", text: resuming, isFor: ({ workflow }) => workflow.status === "paused" },
  {
    verb: "cancel",
    label: "Cancel",
    yes: "Stop and undo",
    text: "The workflow begins no further step, waits for those under way, cancels its children, and runs its undo actions. "
      + "If its last step is under way, it may be done nevertheless. A paused workflow stays paused.",
    isFor: ({ cancelled }) => !cancelled,
    destroys: true,
  },
  {
    verb: "force-cancel",
    label: "Force the cancellation",
    text: "What has failed counts as not done, although it may have taken effect: it is neither repeated nor undone, and an undo "
      + "action that has failed is skipped. The other undo actions run. This can't be taken back.",
    isFor: ({ workflow }) => workflow.status === "paused",
    destroys: true,
  },
  {
    verb: "terminate",
    label: "Terminate",
    text: "The workflow ends at once, and nothing is undone. Steps under way may still take effect, its children go on, and its "
      + "parent gets a refusal. This can't be taken back.",
    isFor: () => true,
    destroys: true,
  },
];

export const pathOfWorkflow = (kind, verb, query) => `${pathOf("workflows", kind, "kind")}/${verb}?${new URLSearchParams(query)}`;

/** Returns the sentence about the outcome. A workflow that is still paused is a problem. */
export async function send({ verb, label, yes = label, text, destroys }, kind, id) {
  if (!await confirmed(`${label}: ${kind} ${id}?`, text, yes, { destroys })) return "";
  const { workflow, advice } = await (await post(pathOfWorkflow(kind, verb, { id }))).json();
  if (advice) throw new Error(`${kind} ${id}: ${advice}`);
  return `${kind} ${id} is ${workflow.status}.`;
}

export async function resumeAll(kind) {
  if (!await confirmed(`Resume every paused ${kind || "workflow"}?`, resuming, "Resume all")) return "";
  const countOf = count => `${count.toLocaleString("en")} ${count === 1 ? "workflow" : "workflows"}`;
  let [resumed, paused] = [0, 0];
  for (let after = ""; after !== null;) {
    const query = new URLSearchParams({ ...(kind ? { kind } : {}), ...(after ? { after } : {}) });
    const { count, stillPaused, next } = await (await post(`workflows/resume?${query}`)).json();
    [resumed, paused, after] = [resumed + count, paused + stillPaused, next];
  }
  if (paused > 0) throw new Error(`Resumed ${countOf(resumed)}; ${countOf(paused)} could not go on.`);
  return `Resumed ${countOf(resumed)}.`;
}
