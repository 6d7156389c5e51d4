// The headline about all groups and processes. It asks nothing itself: the panels below it pass on their answers.
import { byId } from "./dom.js";
import { isUp } from "./placement-rows.js";
import { processesOf, storyOfService } from "./service-story.js";
import { showStory, withWarnings } from "./story-panel.js";

export class Summary {
  #groups = null;
  #isPlaced = false;
  #alarmed = [];
  #placement = null;
  #lost = null;
  #warnings = [];
  /** Why the last request of a panel has failed, by the name of the panel. */
  #problems = new Map();

  /** Takes the groups that are not placed, and all groups that have an alarm. */
  takeGroups(groups, isPlaced, alarmed) {
    this.#groups = groups;
    this.#alarmed = alarmed;
    this.#isPlaced = isPlaced;
    this.#problems.delete("groups");
    this.#draw();
  }

  takePlacement(placement) {
    this.#placement = placement;
    this.#problems.delete("placement");
    this.#draw();
  }

  /** Takes the story of a lost connection, or null. */
  takeLost(story) {
    this.#lost = story;
    this.#draw();
  }

  /** Takes the sentences about slow and postponed commands. */
  takeWarnings(warnings) {
    this.#warnings = warnings;
    this.#draw();
  }

  fail(panel, problem) {
    this.#problems.set(panel, problem);
    this.#draw();
  }

  #draw() {
    showStory(byId("summary"), this.#lost ?? withWarnings(this.#story(), this.#warnings));
  }

  #story() {
    if (this.#problems.size > 0)
      return { look: "waiting", headline: "The state of the groups is unknown.", remarks: [...new Set(this.#problems.values())] };
    if (!this.#groups || (this.#isPlaced && !this.#placement))
      return { look: "loading", headline: "Loading the groups …", remarks: [] };
    if (!this.#isPlaced) return storyOfService(this.#groups, processesOf(this.#groups), this.#alarmed);
    const { groups, processes } = this.#placement;
    return storyOfService(
      [...this.#groups, ...groups],
      processes.map(process => ({ nodeId: process.nodeId, isUp: isUp(process), isDrained: process.state === "drained" })),
      this.#alarmed);
  }
}
