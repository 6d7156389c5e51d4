using Akka.Actor;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Attacks;

/// <summary>
/// Takes over one member when the cluster has recovered from its faults. The attack must be detected and traced to this member,
/// and to no other (docs/design/security.md).
/// </summary>
internal sealed class Adversary(SimulatedGroup group)
{
    public const string Detection = "tampering is detected";
    private const string Source = "docs/design/security.md";
    private const int Operations = 200;
    private const double Disorder = 0.1;
    private static readonly TimeSpan Phase = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random = group.Random("adversary");

    /// <summary>
    /// Whether anything was changed. A cluster may give no occasion, for example if it has shrunk to two members, or if a
    /// follower needs no snapshot.
    /// </summary>
    public bool HasAttacked { get; private set; }

    public void Run()
    {
        var members = group.Members;
        if (members.Count < 3) return;
        group.Observer.EndChecks();
        var attack = _random.GetItems(Enum.GetValues<Attack>(), 1)[0];
        var leader = members.Single(node => node.View.State.Role == RaftRole.Leader);
        var follower = _random.GetItems(members.Where(node => node != leader).ToArray(), 1)[0];
        var liar = attack < Attack.Slander ? leader : follower;
        var isDetected = attack > Attack.Slander ? Rewrite(attack, liar) : Lie(attack, liar, liar == leader ? follower : leader);

        var fact = $"{liar} was taken over for the attack {attack}";
        if (group.Nodes.SelectMany(n => n.Findings).FirstOrDefault(f => f.Culprit is { } c && c != liar.View.Id) is { } wrong)
            throw new ViolationException(new Violation(RunObserver.Innocence, Source, fact, $"a node says: {wrong.Text}"));
        if (HasAttacked && !isDetected)
            throw new ViolationException(new Violation(Detection, Source, fact, $"no node has named {liar}"));
    }

    private bool Lie(Attack attack, SimulatedNode liar, SimulatedNode victim)
    {
        if (attack == Attack.ForgedSnapshot) LeaveBehind(victim, liar);
        var link = group.Network[liar, victim];
        (link.Duplication, link.Reordering) = (Disorder, Disorder);
        var forgery = new Forgery(attack, liar, liar.View.State.LastIndex.Next());
        group.Network.Lie = (from, to, message) =>
        {
            var sent = from == liar && to == victim ? forgery.Of(message) : message;
            HasAttacked |= !ReferenceEquals(sent, message);
            return sent;
        };
        Work();
        Wait();
        return group.Nodes.Any(node => node != liar && node.Findings.Any(finding => finding.Culprit == liar.View.Id));
    }

    private bool Rewrite(Attack attack, SimulatedNode node)
    {
        if (attack == Attack.RewrittenSnapshot) node.Supervisor!.Tell(new TakeSnapshot(), ActorRefs.NoSender);
        Wait();
        node.Host.Crash("stopped by the adversary");
        var disk = node.View.Disk;
        var entries = disk.Log.LastIndex - disk.SnapshotIndex;
        HasAttacked = attack == Attack.RewrittenSnapshot ? disk.SnapshotIndex > LogIndex.Zero : entries > 0;
        if (!HasAttacked) return false;
        node.Disk.Rewrite(new Forgery(attack, node, disk.SnapshotIndex.Next() + _random.Next((int)entries)).OfEvent);
        node.Host.Start("restart with a rewritten journal");
        string? reason = null;
        var halts = new Listener(group.System, "adversary", message => reason ??= (message as NodeHalted)?.Reason);
        node.Supervisor!.Tell(ListenToRole.Instance, halts);
        Wait();

        // A new signature can pass the node's own verification, but not the comparison with the others.
        return reason?.Contains($"the journal of {node} fails verification", StringComparison.Ordinal) == true
            || (attack == Attack.ResignedLog && node.Findings.Any(f => f.Evidence.Any(s => s.Head.Signer == node.View.Id)));
    }

    private void LeaveBehind(SimulatedNode follower, SimulatedNode leader)
    {
        follower.Host.Crash("stopped, so that it needs a snapshot");
        Work();
        leader.Supervisor!.Tell(new TakeSnapshot(), ActorRefs.NoSender);
        follower.Host.Start("restart");
    }

    private void Work()
    {
        var world = group.World;
        world.IsLoaded = true;
        world.AllowOperations(Operations);
        foreach (var caller in world.Callers) caller.Work();
        Wait();
        world.IsLoaded = false;
    }

    private void Wait()
    {
        var end = group.Loop.Now + Phase;
        while (group.Loop.Now < end) group.Loop.StepUntil(end);
    }
}
