// The line about the automatic backups, or about a drill, which has none.
import { byId, say } from "./dom.js";
import { dateAndTime, durationOf } from "./time.js";

/** The stream reports a new age only in steps of this many seconds. */
const step = 10;
const alarmAge = 30;

/** Only a service's first group reports on the backups; `ofService` stands in while the page shows another one. */
export function showBackup(cluster, ofService) {
  const status = cluster.leader ?? cluster.upNodes[0]?.status;
  const backup = status?.backup ?? ofService;
  const isDrill = status?.clusterId.startsWith("restore-drill.");
  const line = byId("backup");
  line.hidden = !isDrill && !backup;
  if (line.hidden) return;
  line.className = isDrill || isAlarm(backup) ? "server-warning" : "status-view";
  say(line, isDrill ? "This is a drill: a restored copy without effects, messages, reminders or backups." : textOf(backup));
}

function isAlarm({ ageSeconds, problem, warning }) {
  return problem || warning || ageSeconds >= alarmAge;
}

function textOf({ address, ageSeconds, oldest, problem, warning }) {
  const age = ageSeconds < step ? `under ${step} s` : durationOf((ageSeconds - ageSeconds % step) * 1000);
  const points = oldest
    ? `the last restorable point is ${age} old, and the oldest is from ${dateAndTime(oldest)}`
    : "no restorable point is known yet";
  return `Backups to ${address}: ${points}. ${[problem, warning].filter(Boolean).join(" ")}`.trimEnd();
}
