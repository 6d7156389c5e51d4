// Marks the outdated panels, and says "Live" only while none of them is in sight.
import { byId, mark, say } from "./dom.js";
import { freshness } from "./freshness.js";
import { timeOfDay } from "./time.js";

const states = {
  connecting: "Connecting …",
  live: "Live",
  outdated: "Partly out of date",
  lost: "Connection lost, reconnecting …",
};

export function showFreshness() {
  const { connection, outdated } = freshness;
  for (const panel of document.querySelectorAll("[data-outdated]")) if (!outdated.has(panel.id)) delete panel.dataset.outdated;
  for (const [id, { since, why }] of outdated)
    mark(byId(id), "data-outdated", `May be out of date since ${timeOfDay(since)}, when ${why}.`);
  const state = connection === "live" && outdated.keys().some(id => byId(id).checkVisibility()) ? "outdated" : connection;
  mark(byId("connection"), "data-state", state);
  say(byId("connection"), states[state]);
  document.body.classList.toggle("is-stale", state === "lost");
  byId("controls").disabled = byId("confirm-yes").disabled = state === "lost";
}
