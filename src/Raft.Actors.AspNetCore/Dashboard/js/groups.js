// The groups of a service: which one the page shows, and the list of all, also those that are created while the page is open.
import { get, selectedGroup } from "./api.js";
import { byId, make, refill, say } from "./dom.js";

const interval = 5_000;

/** The list asks every node of every group, and with placement there may be thousands. */
const pausePerPlaced = 100;

/**
 * Names the group of the page, and lists the groups if there are several. If the service has placement, `onPlacement` is called
 * once, with a function that returns the link to a group.
 */
export async function watchGroups(onPlacement, isPlaced = false) {
  let pause = interval;
  try {
    const { groups, defaultGroup, allGroups, placement } = await get("groups");
    if (placement && !isPlaced) onPlacement(name => linkTo(name, defaultGroup));
    isPlaced ||= placement;
    const shown = selectedGroup ?? defaultGroup;
    const isKnown = groups.some(group => group.name === shown);
    byId("shown-group").hidden = !shown;
    say(byId("shown-group"), isKnown ? `Group ${shown}` : `There is no group ${shown}`);
    byId("groups").hidden = groups.length < 2 && isKnown;
    const listed = groups.filter(group => !(group.placed && allGroups));
    if (listed.length < groups.length) say(byId("groups-title"), "Groups that are not placed");
    pause = Math.max(interval, (groups.length - listed.length) * pausePerPlaced);
    refill(byId("group-rows"), listed.map(group => rowOf(
      group, group.name === shown ? `${group.name} (shown)` : allGroups ? linkTo(group.name, defaultGroup) : group.name)));
  } catch {
    // The page says elsewhere that the connection is lost.
  }
  setTimeout(() => watchGroups(onPlacement, isPlaced), pause);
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
