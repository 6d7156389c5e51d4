// The experiments: what happens and why, the source, and the steps.
// "§" alone is the Raft paper (Ongaro and Ousterhout 2014); "dissertation" is Ongaro's (2014).
import { keyPath, post, Problem, send } from "./api.js";

const each = (names, run) => Promise.all(names.map(run));
const colours = ["red", "green", "blue", "white"];
let written = 0;

const put = key => send("PUT", keyPath(key), { body: colours[written++ % colours.length] });

export const writeColour = () => put("colour");

/** Writes some keys in sequence. */
async function write(count) {
  for (let i = 1; i <= count; i++) await put(`lamp/${i}`);
}

/**
 * Makes the node behind this page the leader: only this node lets the page reach a leader that is cut off from the others.
 * The write opens the client's session, which would otherwise be the entry that waits.
 */
async function leadHere(picked) {
  const { leader, here } = picked;
  if (leader !== here) picked.term = (await (await post("leadership/transfer", { to: here })).json()).term;
  await writeColour();
}

const tooSoon = "The fault ended before a countdown did.";

/** Tells what the cluster has done since an experiment began, because a short fault causes no election. */
const election = ({ term }, lesson, otherwise = tooSoon) => ({ leader }) => {
  if (!leader) return "There is no leader at the moment.";
  return leader.term > term
    ? `${leader.nodeId} was elected in term ${leader.term}. ${lesson}`
    : `There was no election: ${leader.nodeId} still leads in term ${leader.term}. ${otherwise}`;
};

/** Starts a write that can't complete for now, without waiting for the response. */
function startWrite(key) {
  put(key).catch(e => {
    if (!(e instanceof Problem)) throw e;
  });
}

const followAWrite = {
  title: "Follow a write",
  will: "The leader appends an entry and sends it to its followers. When a majority has it on disk, it is committed. The "
    + "followers learn that from the leader's next message.",
  source: "§5.3",
  steps: [
    {
      label: "Stop time and write a key",
      run: async ({ leader }) => {
        // A client's first write opens its session, with an entry of its own.
        await post("dev/motion/run");
        await writeColour();
        await post("dev/motion/stop");
        startWrite("door");
        return `${leader} has appended the dashed entry. Press Step a few times, and read the messages.`;
      },
    },
    {
      label: "Return to real time",
      run: async () => {
        await post("dev/motion/run");
        return "Every node applies the entry. In real time all this takes a few milliseconds.";
      },
    },
  ],
};

const crashTheLeader = {
  title: "Crash the leader",
  will: "The followers receive no more heartbeats. The first one whose countdown ends asks for votes and becomes leader of a new "
    + "term.",
  source: "§5.2",
  steps: [
    {
      label: "Crash the leader",
      run: async ({ leader }, faults) => {
        await faults.node(leader, "crash");
        return `${leader} has crashed. Watch the countdowns: another node soon becomes leader, and its first entry has a new `
          + "colour.";
      },
    },
    {
      label: "Restart the node",
      run: async (picked, faults) => {
        await faults.revive(picked.leader);
        return election(picked, `${picked.leader} has read its journal, and takes part again.`);
      },
    },
  ],
};

const leaveOneBehind = {
  title: "A crashed follower catches up",
  will: "A crashed follower misses writes. After its restart the leader finds where their logs diverge and sends the rest.",
  source: "§5.3",
  steps: [
    {
      label: "Crash a follower and write ten keys",
      run: async ({ others }, faults) => {
        await faults.node(others[0], "crash");
        await write(10);
        return `${others[0]} lacks ten entries, but a majority has them, so they are committed.`;
      },
    },
    {
      label: "Restart the node",
      run: async ({ others }, faults) => {
        await faults.revive(others[0]);
        return `${others[0]} runs again, and gets the entries that it has missed.`;
      },
    },
  ],
};

const loseTheMajority = {
  title: "Lose the majority",
  will: "A write needs a majority of the nodes. Without one, the entry stays uncommitted in the leader's log, "
    + "and the leader steps down.",
  source: "§5.3, dissertation §6.2",
  leadsHere: true,
  steps: [
    {
      label: "Pause all followers and write a key",
      run: async (picked, faults) => {
        await leadHere(picked);
        await each(picked.elsewhere, name => faults.node(name, "pause"));
        startWrite("waiting");
        return `${picked.here} was the leader and is now alone. The dashed entry in its log is not committed.`;
      },
    },
    {
      label: "Resume the followers",
      run: async (picked, faults) => {
        await each(picked.elsewhere, name => faults.revive(name));
        return election(picked, "If it had the entry, the entry is committed; otherwise it is replaced.");
      },
    },
  ],
};

const replaceATail = {
  title: "Replace an uncommitted entry",
  will: "A leader that is cut off accepts a write alone. The others elect a leader that has never seen it and continue. When the "
    + "links heal, the entry is replaced. No client was told that it was committed.",
  source: "§5.3, figure 7",
  leadsHere: true,
  steps: [
    {
      label: "Cut the leader off and write to it",
      run: async (picked, faults) => {
        await leadHere(picked);
        await each(picked.elsewhere, name => faults.link(picked.here, name, true));
        startWrite("lonely");
        return `${picked.here} has an entry that no other node receives. Soon the others elect their own leader, and the logs `
          + "differ.";
      },
    },
    {
      label: "Heal the links",
      run: async (picked, faults) => {
        await each(picked.elsewhere, name => faults.link(picked.here, name, false));
        return election(picked, "An entry that the new leader lacks is replaced, and a client that still waits sends it again.");
      },
    },
  ],
};

const cutTheLeaderOff = {
  title: "Cut the leader off",
  will: "The leader keeps running but reaches no other node. The others elect a new one, so two nodes think that they lead, "
    + "in different terms, and only the newer one can commit. The old one notices and steps down.",
  source: "§5.1, dissertation §6.2",
  steps: [
    {
      label: "Cut the leader's links",
      run: async ({ leader, others }, faults) => {
        await each(others, name => faults.link(leader, name, true));
        return `${leader} is cut off from all other voters.`;
      },
    },
    {
      label: "Heal the links",
      run: async (picked, faults) => {
        await each(picked.others, name => faults.link(picked.leader, name, false));
        return election(picked, "A node that learns of a newer term becomes a follower in it.");
      },
    },
  ],
};

const cutAFollowerOff = {
  title: "Cut a follower off",
  will: "Its countdown keeps ending, but before each election it asks whether the others would vote for it (pre-vote). "
    + "None would, so its term does not rise, and it does not depose the leader when it returns.",
  source: "dissertation §9.6",
  steps: [
    {
      label: "Cut a follower's links",
      run: async ({ leader, others }, faults) => {
        await each([leader, ...others.slice(1)], name => faults.link(others[0], name, true));
        return `${others[0]} is cut off from all other voters. Its term does not change.`;
      },
    },
    {
      label: "Heal the links",
      run: async (picked, faults) => {
        const { leader, others } = picked;
        await each([leader, ...others.slice(1)], name => faults.link(others[0], name, false));
        const result = `${others[0]} is linked again.`;
        return election(picked, result, result);
      },
    },
  ],
};

const refuseAnOldLog = {
  title: "An outdated log can't win",
  will: "A follower that missed committed entries asks for votes. Nodes with a newer log refuse, so every leader has all "
    + "committed entries.",
  source: "§5.4.1",
  steps: [
    {
      label: "Cut a follower off and write",
      run: async ({ leader, others }, faults) => {
        await each([leader, ...others.slice(1)], name => faults.link(others[0], name, true));
        await write(3);
        return `${others[0]} lacks three committed entries.`;
      },
    },
    {
      label: "Crash the leader",
      run: async ({ leader }, faults) => {
        await faults.node(leader, "crash");
        return "Wait until the other nodes notice that the leader is gone.";
      },
    },
    {
      label: "Heal the links",
      run: async ({ leader, others }, faults) => {
        await each([leader, ...others.slice(1)], name => faults.link(others[0], name, false));
        return `${others[0]} may ask first, but another node leads and sends it the missing entries.`;
      },
    },
    crashTheLeader.steps[1],
  ],
};

export const experiments = [
  followAWrite, crashTheLeader, leaveOneBehind, cutTheLeaderOff, cutAFollowerOff, loseTheMajority, replaceATail, refuseAnOldLog,
];
