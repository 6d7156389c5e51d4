// Guided experiments. One runs at a time, and each press of its button runs one step.
import { byId, mark, say } from "./dom.js";
import { experiments } from "./experiment-list.js";
import { membershipOf } from "./membership.js";
import { nodeClock } from "./time.js";

export class Experiments {
  #cluster;
  #faults;
  #answer;
  #choice = byId("experiment");
  #button = byId("experiment-step");
  #running = null;
  /** What the last step has done: a text, or a function that describes it from the present state of the cluster. */
  #told = "";

  /** The problem of a step goes to the `answer` line. */
  constructor(cluster, faults, answer) {
    this.#cluster = cluster;
    this.#faults = faults;
    this.#answer = answer;
    this.#choice.append(...experiments.map(({ title }) => new Option(title)));
    this.#choice.onchange = () => this.reset();
    this.#button.onclick = () => this.#step();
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
    say(byId("experiment-told"), typeof this.#told === "string" ? this.#told : this.#told(this.#cluster));
  }

  #obstacle() {
    const cluster = this.#cluster;
    if (this.#running?.isBusy) return nodeClock.isStopped ? "Let time run to finish this part." : "The nodes are working …";
    if (this.#running) return null;
    const voters = votersOf(cluster);
    if (voters.length < 3) return "Experiments need at least three voters.";
    if (!voters.every(node => cluster.isUp(node)) || cluster.faults?.cuts.length > 0) return "Heal everything first.";
    if (experiments[this.#choice.selectedIndex].leadsHere && !voters.some(node => node.nodeId === cluster.seenFrom))
      return `${cluster.seenFrom} has no vote. Run this experiment on the page of a voter.`;
    return cluster.leader ? null : "Wait for a leader.";
  }

  async #step() {
    const { steps } = experiments[this.#choice.selectedIndex];
    const run = this.#running ??= { next: 0, picked: pick(this.#cluster) };
    run.isBusy = true;
    this.#answer.say("");
    this.draw();
    try {
      const told = await steps[run.next].run(run.picked, this.#faults);
      if (run === this.#running) this.#told = told;
      run.next += 1;
    } catch (e) {
      this.#answer.fail(e);
    }
    run.isBusy = false;
    if (run === this.#running && (run.next === steps.length || run.next === 0)) this.#running = null;
    await this.#faults.refresh();
    this.draw();
  }

  /** After a fault by hand, what the last step has told may no longer hold. */
  forgetOutcome() {
    this.#told = "";
  }

  /** After "heal everything" an experiment starts from its first step. */
  reset() {
    this.#running = null;
    this.#told = "";
    this.draw();
  }
}

const votersOf = cluster => cluster.nodes.filter(node => membershipOf(cluster, node) === "voter");

/** The voters of an experiment: the leader with its term, and the others. The node behind this page comes last among those. */
function pick(cluster) {
  const { nodeId: leader, term } = cluster.leader;
  const here = cluster.seenFrom;
  const names = votersOf(cluster).map(node => node.nodeId);
  const others = names.filter(name => name !== leader).sort((a, b) => (a === here) - (b === here));
  return { leader, term, others, here, elsewhere: names.filter(name => name !== here) };
}
