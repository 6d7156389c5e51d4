// The groups of a service: which one the page shows, and the list of all, also those that are created while the page is open.
import { get, selectedGroup } from "./api.js";
import { byId, make, refill, say } from "./dom.js";

const interval = 5_000;

/** Names the group of the page, and lists the groups if there are several. */
export async function watchGroups() {
  try {
    const { groups, defaultGroup, allGroups } = await get("groups");
    const shown = selectedGroup ?? defaultGroup;
    const isKnown = groups.some(group => group.name === shown);
    byId("shown-group").hidden = !shown;
    say(byId("shown-group"), isKnown ? `Group ${shown}` : `There is no group ${shown}`);
    byId("groups").hidden = groups.length < 2 && isKnown;
    refill(byId("group-rows"), groups.map(group => rowOf(
      group, group.name === shown ? `${group.name} (shown)` : allGroups ? linkTo(group.name, defaultGroup) : group.name)));
  } catch {
    // The page says elsewhere that the connection is lost.
  }
  setTimeout(watchGroups, interval);
}

const linkTo = (name, defaultGroup) =>
  make("a", { href: name === defaultGroup ? "./" : `?group=${encodeURIComponent(name)}`, textContent: name });

const rowOf = (group, name) => make("tr", {},
  make("th", { scope: "row" }, name),
  make("td", { textContent: group.kind ?? "" }),
  make("td", { textContent: group.leaderId ?? "none" }),
  make("td", { textContent: group.members.join(", ") }),
  make("td", { className: "number", textContent: group.commitIndex.toLocaleString() }),
  make("td", { textContent: group.problems.join(" ") || (group.leaderId ? "ok" : "no leader") }));
