// Guided experiments. One runs at a time, and each press of its button runs one step.
import { byId, mark, say } from "./dom.js";
import { experiments } from "./experiment-list.js";
import { nodeClock } from "./time.js";

export class Experiments {
  #cluster;
  #faults;
  #complain;
  #choice = byId("experiment");
  #button = byId("experiment-step");
  #running = null;
  #told = "";

  /** Calls `complain` with the problem of a step, or with an empty text. */
  constructor(cluster, faults, complain) {
    this.#cluster = cluster;
    this.#faults = faults;
    this.#complain = complain;
    this.#choice.append(...experiments.map(({ title }) => new Option(title)));
    this.#choice.onchange = () => this.reset();
    this.#button.onclick = () => this.#button.hasAttribute("aria-disabled") || this.#step();
  }

  get isRunning() {
    return this.#running !== null;
  }

  /** The button names the next step. It is disabled while the step is not possible. */
  draw() {
    const { will, source, steps } = experiments[this.#choice.selectedIndex];
    const obstacle = this.#obstacle();
    this.#choice.disabled = this.isRunning;
    say(byId("experiment-will"), `${will} (${source})`);
    say(this.#button, steps[this.#running?.next ?? 0].label);
    mark(this.#button, "aria-disabled", obstacle === null ? null : true);
    say(byId("obstacle"), obstacle ?? `Part ${(this.#running?.next ?? 0) + 1} of ${steps.length}`);
    say(byId("experiment-told"), this.#told);
  }

  #obstacle() {
    const cluster = this.#cluster;
    if (this.#running?.isBusy) return nodeClock.isStopped ? "Let time run to finish this part." : "The nodes are working …";
    if (this.#running) return null;
    if (cluster.nodes.length < 3) return "Experiments need at least three nodes.";
    if (cluster.upNodes.length < cluster.nodes.length || cluster.faults?.cuts.length > 0) return "Heal everything first.";
    return cluster.leader ? null : "Wait for a leader.";
  }

  async #step() {
    const { steps } = experiments[this.#choice.selectedIndex];
    const run = this.#running ??= { next: 0, picked: pick(this.#cluster) };
    run.isBusy = true;
    this.#complain("");
    this.draw();
    try {
      const told = await steps[run.next].run(run.picked, this.#faults);
      if (run === this.#running) this.#told = told;
      run.next += 1;
    } catch (e) {
      this.#complain(e.message);
    }
    run.isBusy = false;
    if (run === this.#running && (run.next === steps.length || run.next === 0)) this.#running = null;
    await this.#faults.refresh();
    this.draw();
  }

  /** After "heal everything" an experiment starts from its first step. */
  reset() {
    this.#running = null;
    this.#told = "";
    this.draw();
  }
}

/** The nodes of an experiment: the leader and the others. The node behind this page comes last among the others. */
function pick(cluster) {
  const leader = cluster.leader.nodeId;
  const here = cluster.seenFrom;
  const names = cluster.nodes.map(node => node.nodeId);
  const others = names.filter(name => name !== leader).sort((a, b) => (a === here) - (b === here));
  return { leader, others, here, elsewhere: names.filter(name => name !== here) };
}
