// Which views a caller gets from this host, and the panels of each, from top to bottom.
import { operations, selectedGroup } from "./api.js";

/** Returns what the host has and the caller may see. */
export function offersFor({ role, prefixes }) {
  const toAdmin = operation => role === "admin" && !prefixes && operations.has(operation);
  return {
    // A token with prefixes may see only the store.
    cluster: !prefixes,
    store: operations.has("GET kv") && (!selectedGroup || Boolean(prefixes)),
    faults: !prefixes && operations.has("GET dev/faults"),
    groups: toAdmin("GET groups"),
    // The route exists with AllGroups, whether or not the groups are placed.
    allGroups: toAdmin("GET placement"),
    actors: toAdmin("GET kinds"),
    audit: toAdmin("GET audit"),
  };
}

/** Returns the views in the order of the navigation. A panel that the host lacks stays hidden. */
export function viewsOf(offers) {
  const head = offers.cluster ? ["slow-motion", "group-bar", "story"] : ["limits"];
  const overview = offers.allGroups
    ? ["summary", "actor-trouble", "actor-kinds", "running", "placement", "service"]
    : [...head, "actor-trouble", "actor-kinds", "running", "nodes", offers.store ? "store" : "log", "service", "activity"];
  return [
    ["overview", "Overview", offers.cluster, overview],
    ["actors", "Actors", offers.actors, ["actor-trouble", "actors", "failed", "running", "methods", "actor-kinds"]],
    ["workflows", "Workflows", offers.actors, ["workflows"]],
    ["keys", "Keys", offers.store, [...head, "store", "transaction"]],
    ["locks", "Locks", offers.store, [...head, "locks", "leases"]],
    ["nodes", "Nodes", offers.allGroups, [...head, "nodes", "activity"]],
    ["log", "Log", offers.cluster, [...head, "log", "activity"]],
    // The picture shows the roles, so the log is what must fit into the window with it.
    ["faults", "Faults", offers.faults, ["story", "network", "log", "nodes", "activity"]],
    ["audit", "Audit", offers.audit, ["slow-motion", "audit"]],
  ].filter(([, , isOffered]) => isOffered).map(([name, title, , panels]) => ({ name, title, panels }));
}
