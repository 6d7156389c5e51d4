// Describes all groups and processes of a service in plain words. Nothing here draws.

const maxNames = 5;

const count = number => number.toLocaleString("en");

function list(names) {
  const rest = names.length > maxNames ? [`${count(names.length - maxNames)} more`] : [];
  return new Intl.ListFormat("en-GB").format([...names.slice(0, maxNames), ...rest]);
}

/** Without placement, nothing lists the processes. They are the members of the groups, and each problem begins with a name. */
export function processesOf(groups) {
  const names = [...new Set(groups.flatMap(group => group.members))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return names.map(nodeId => {
    const own = groups.filter(group => group.members.includes(nodeId));
    const served = own.filter(group => !group.problems.some(problem => problem.startsWith(`${nodeId} `))).length;
    const leaderships = own.filter(group => group.leaderId === nodeId).length;
    return { nodeId, replicas: own.length, served, leaderships, isUp: served > 0 };
  });
}

/** Whether a voter does not serve. A group that is not placed also reports nodes that have left it, and those may be stopped. */
export const isWeakened = ({ members, problems }) =>
  problems.some(problem => members?.some(nodeId => problem.startsWith(`${nodeId} `)) ?? true);

/** Returns a look, a headline and remarks: for groups with `problems`, processes with `isUp` and `isDrained`, and `alarms`. */
export function storyOfService(groups, processes, alarmed) {
  if (groups.length === 0) return { look: "waiting", headline: "This service has no group yet.", remarks: [] };
  const leaderless = groups.filter(group => !group.leaderId).map(group => group.name);
  const weakened = groups.filter(group => group.leaderId && isWeakened(group)).map(group => group.name);
  const absent = processes.filter(process => !process.isUp);
  const down = absent.filter(process => !process.isDrained).map(process => process.nodeId);
  const retired = absent.filter(process => process.isDrained).map(process => process.nodeId);
  const about = (names, one, many) => (names.length === 0 ? [] : [`${list(names)} ${names.length === 1 ? one : many}`]);
  const remarks = [
    ...about(down, "is down.", "are down."),
    ...about(leaderless, "has no leader, so its writes wait.", "have no leader, so their writes wait."),
    ...alarmed.slice(0, maxNames).map(({ name, alarms }) => `${name}: ${alarms[0]}`),
    ...about(alarmed.slice(maxNames).map(group => group.name), "also has an alarm.", "also have alarms."),
    ...about(weakened, "serves without some of its nodes.", "serve without some of their nodes."),
  ];
  return {
    look: leaderless.length + alarmed.length > 0 ? "trouble" : remarks.length > 0 ? "waiting" : "well",
    headline: `${ledOf(groups.length - leaderless.length, groups.length)}; `
      + `${upOf(processes.length - absent.length, processes.length)}.`,
    remarks: [...remarks, ...about(retired, "is drained and stopped.", "are drained and stopped.")],
  };
}

const ledOf = (led, all) =>
  `${count(led)} of ${count(all)} ${all === 1 ? "group" : "groups"} ${led === 1 ? "has" : "have"} a leader`;

const upOf = (up, all) => `${count(up)} of ${count(all)} ${all === 1 ? "process" : "processes"} ${up === 1 ? "is" : "are"} up`;
