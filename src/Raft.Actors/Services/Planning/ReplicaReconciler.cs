using System.Collections.Concurrent;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Runs this process's node of each group that the catalogue places here, and deletes the journal of a replica that has moved
/// away. Its copy of the catalogue may be old, so it starts a node on its word alone, but deletes a journal only on that of the
/// group's own leader (docs/design/placement.md). Thread-safe.
/// </summary>
internal sealed class ReplicaReconciler
{
    private readonly IPlacedProcess _process;
    private readonly RaftSettings _settings;
    private readonly ILoggingAdapter _log;
    private readonly Inquiries _inquiries;
    private readonly SoleReplicas _sole;
    private readonly ConcurrentDictionary<GroupId, Replica> _replicas = new();
    private int _unlooked;

    /// <param name="process">Runs the nodes.</param>
    /// <param name="settings">The settings of this process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="log">The log.</param>
    /// <param name="onChanged">Gets each entry that has changed, before the reconciler does.</param>
    public ReplicaReconciler(
        IPlacedProcess process, RaftSettings settings, IRaftClient client, ILoggingAdapter log, Action<CatalogEntry> onChanged)
    {
        (_process, _settings, _log, _unlooked) = (process, settings, log, process.OfProgram.Count);
        (_inquiries, _sole) = (new Inquiries(process, settings), new SoleReplicas(process, settings, log));
        Follower = new CatalogFollower(process, settings, client, log, entry =>
        {
            onChanged(entry);
            Follow(entry);
        });
    }

    /// <summary>The process's copy of the catalogue.</summary>
    public CatalogFollower Follower { get; }

    /// <summary>Says which replicas may campaign; null if no group can be recovered online.</summary>
    public CampaignGate? Campaigns { get; init; }

    /// <inheritdoc cref="ProcessReport.HasLooked"/>
    public bool HasLooked => Volatile.Read(ref _unlooked) == 0;

    /// <summary>The groups whose nodes run here.</summary>
    public IEnumerable<GroupId> Running =>
        _replicas.Where(one => one.Value.Runs).Select(one => one.Key).OrderBy(id => id.Value, StringComparer.Ordinal);

    private NodeId Self => _settings.NodeId;

    /// <summary>Works until the process ends. Groups that the program had before placement serve from the start.</summary>
    public Task RunAsync()
    {
        foreach (var entry in _process.OfProgram) Wake(_replicas[entry.Id] = new Replica(entry) { IsPresumed = true });
        return Follower.RunAsync();
    }

    private void Follow(CatalogEntry entry)
    {
        var replica = _replicas.GetOrAdd(entry.Id, _ => new Replica(entry));
        replica.IsForgotten = entry is { IsDropped: true, Hosts: [] } && !replica.Entry.IsDropped;
        replica.Entry = entry;
        Campaigns?.Follow(entry);
        Wake(replica);
    }

    /// <summary>One step at a time works on a replica, and another one follows if something has changed meanwhile.</summary>
    private void Wake(Replica replica)
    {
        if (Interlocked.Increment(ref replica.Wakings) == 1) _ = WorkAsync();

        async Task WorkAsync()
        {
            for (var seen = 1; seen > 0; seen = Interlocked.Add(ref replica.Wakings, -seen))
                await Follower.RepeatAsync(replica.Entry, () => StepAsync(replica)).ConfigureAwait(false);
        }
    }

    private async Task StepAsync(Replica replica)
    {
        var entry = replica.Entry;
        if (replica.IsPresumed || (_settings.IsPlacementOn && entry is { Placement: null, IsDropped: false }))
            await LookAsync(replica, entry).ConfigureAwait(false);
        if (entry.IsDropped) await DropAsync(replica, entry).ConfigureAwait(false);
        else if (!_settings.IsPlacementOn) await JoinAsync(replica, entry).ConfigureAwait(false);
        else if (entry.Placement?.Includes(Self.Value) ?? replica.Runs) await KeepAsync(replica, entry).ConfigureAwait(false);
        else if (replica.Runs || entry.IsHostedBy(Self)) await ReleaseAsync(replica, entry).ConfigureAwait(false);
    }

    /// <summary>
    /// Under <see cref="FullReplication"/> a process lists itself as a host. It waits until the group is formed, so that no group
    /// grows before that is recorded.
    /// </summary>
    private async Task JoinAsync(Replica replica, CatalogEntry entry)
    {
        if (entry is not { Placement: null, IsOfProgram: false })
        {
            _log.Warning("{Node} takes no part in placing group {Group}: turn raft.placement on.", Self, entry.Name);
            return;
        }

        if (entry.IsHostedBy(Self) && !replica.Runs && await IsLongGoneAsync(entry).ConfigureAwait(false)) return;
        var begins = new CatalogCommand { Begins = new NodeOfGroup(entry.Created, Self.Value) };
        if (entry.IsHostedBy(Self)) await KeepAsync(replica, entry).ConfigureAwait(false);
        else if (entry.IsFormed) await Follower.Catalog.ProposeAsync(begins).ConfigureAwait(false);
        if (entry.IsFormed || !await Follower.Formation.ConfirmAsync(entry).ConfigureAwait(false)) return;
        var statuses = await _inquiries.AskAllAsync(entry.Id, _process.Known.Select(member => member.Id)).ConfigureAwait(false);
        if (statuses.All(status => status.Role != RaftRole.Leader)) throw new NoAnswerException($"{entry.Id} has no leader.");
        await Follower.Formation.RecordAsync(entry, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>An old copy of the catalogue may name a forgotten group, whose new journal nobody would delete.</summary>
    private async Task<bool> IsLongGoneAsync(CatalogEntry entry)
    {
        try
        {
            if (await _process.HasJournalAsync(entry).ConfigureAwait(false)) return false;
        }
        catch (IOException)
        {
            // The node says what is wrong with its journal.
            return false;
        }

        return await Follower.Formation.AskLeaderAsync(entry).ConfigureAwait(false) is null;
    }

    /// <summary>While nobody knows where a group is, each process that may have a journal of it runs a node.</summary>
    private async Task LookAsync(Replica replica, CatalogEntry entry)
    {
        if (entry.Placement is null
            && (replica.Runs || entry.IsHostedBy(Self) || await _process.HasJournalAsync(entry).ConfigureAwait(false)))
            await StartAsync(replica, entry).ConfigureAwait(false);
        if (replica.IsPresumed) Interlocked.Decrement(ref _unlooked);
        replica.IsPresumed = false;
        if (entry is { Placement: null, Created: > 0 } && _settings.Recovery is { } recovery && recovery.Node == Self
            && recovery.Abandoned.Contains(entry.Id))
            await BeginAbandonedAsync(replica, entry, recovery).ConfigureAwait(false);
    }

    /// <summary>A recovery stays in the settings, so it counts only in its own cluster, and until the group is placed.</summary>
    private async Task BeginAbandonedAsync(Replica replica, CatalogEntry entry, ClusterRecovery recovery)
    {
        if (await Follower.Formation.AskLeaderAsync(entry).ConfigureAwait(false) is not { Placement: null }) return;
        if (!recovery.HasBegun(await OwnClusterAsync(_settings.Group).ConfigureAwait(false))) return;
        await StopAsync(replica, entry).ConfigureAwait(false);
        await StartAsync(replica, entry, recovery with { BeginsEmpty = true }).ConfigureAwait(false);
    }

    private async Task<ClusterId> OwnClusterAsync(GroupId group) =>
        await _inquiries.AskAllAsync(group, [Self]).ConfigureAwait(false) is [var own]
            ? own.ClusterId
            : throw new NoAnswerException($"{Self} has yet to tell its cluster of group {group}.");

    private async Task KeepAsync(Replica replica, CatalogEntry entry)
    {
        await StartAsync(replica, entry).ConfigureAwait(false);
        if (!entry.IsFormed) await Follower.Formation.ConfirmAsync(entry).ConfigureAwait(false);
        if (replica.IsInDoubt && !replica.IsConfirmed)
        {
            var current = await Follower.Formation.AskLeaderAsync(entry).ConfigureAwait(false);
            replica.IsConfirmed = current is not null && current.Placement?.Includes(Self.Value) != false;
        }

        if (entry.Placement?.ClusterId() is { } cluster && cluster.Generation() > 0)
            await EnterAsync(replica, entry, cluster).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes a replica of a superseded cluster into the recovered one: the survivor with its log, and any other one empty. An old
    /// copy of the catalogue must not repeat the recovery, so the leader confirms it (docs/design/group-recovery.md).
    /// </summary>
    private async Task EnterAsync(Replica replica, CatalogEntry entry, ClusterId cluster)
    {
        var own = await OwnClusterAsync(entry.Id).ConfigureAwait(false);
        if (!cluster.Supersedes(own)) return;
        var placement = (await Follower.Formation.AskLeaderAsync(entry).ConfigureAwait(false))?.Placement;
        if (placement?.ClusterId() != cluster) return;
        NodeId[] others = [.. placement.Voters.Select(voter => new NodeId(voter)).Except([Self])];
        var recovery = others is [] ? ClusterRecovery.Online(cluster, own, placement.Floor ?? default) : null;
        if (recovery is null
            && (await _inquiries.ConfirmLeaderAsync(entry.Id, others).ConfigureAwait(false))?.ClusterId != cluster)
            throw new NoAnswerException($"Group {entry.Name} may still need {Self}.");
        await StopAsync(replica, entry).ConfigureAwait(false);
        if (recovery is null) await DeleteAsync(entry, $"whose cluster {own} was recovered as {cluster}").ConfigureAwait(false);
        await StartAsync(replica, entry, recovery).ConfigureAwait(false);

        // Old replicas that have returned may reach the empty one first, and take it back into their cluster.
        if (recovery is null) Wake(replica);
    }

    private async Task StartAsync(Replica replica, CatalogEntry entry, ClusterRecovery? recovery = null)
    {
        RaftMember[] first = entry.IsFormed || !_settings.IsPlacementOn ? [] : [.. entry.Members.Select(RaftMember.Parse)];
        if (!first.Any(member => member.Id == Self)) first = [];
        if (first.Length > 0 && !replica.IsFirst) await StopAsync(replica, entry).ConfigureAwait(false);
        if (replica.Runs) return;
        string? WhyNoBootstrap() =>
            first.Length > 0 || !_settings.IsPlacementOn ? Follower.Formation.WhyNoBootstrap(entry) : "it waits to be added";
        RaftSettings Guarded(RaftSettings settings) => settings.Attach(settings.Attached with
        {
            WhyNoBootstrap = WhyNoBootstrap,
            MayBeDropped = () => MayBeGone(replica),
            Recovery = recovery ?? settings.Recovery,
            MayCampaign = cluster => Campaigns?.Allows(entry.Id, cluster) != false,
            MayLeadAlone = () => _sole.MayLead(replica.Entry),
        });
        await _process.StartAsync(entry, first, Guarded).ConfigureAwait(false);
        (replica.Runs, replica.IsFirst) = (true, first.Length > 0);
    }

    private async Task StopAsync(Replica replica, CatalogEntry entry)
    {
        if (replica.Runs) await _process.StopAsync(entry).ConfigureAwait(false);
        replica.Runs = replica.IsConfirmed = replica.IsInDoubt = false;
    }

    /// <summary>
    /// An earlier process may have ended while it deleted the journal. That is damage only if the replica stays.
    /// </summary>
    private bool MayBeGone(Replica replica)
    {
        if (replica.IsConfirmed) return false;
        replica.IsInDoubt = true;
        Wake(replica);
        return true;
    }

    /// <summary>
    /// A late request of a former planner can make a running node a voter again, but not one that has stopped. So the leader is
    /// asked once more after the stop. As long as that is in doubt the node runs, because the group may need it.
    /// </summary>
    private async Task ReleaseAsync(Replica replica, CatalogEntry entry)
    {
        ClusterId cluster;
        try
        {
            await RequireReleasedAsync(entry).ConfigureAwait(false);
            await StopAsync(replica, entry).ConfigureAwait(false);
            cluster = await RequireReleasedAsync(entry).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or NoAnswerException)
        {
            await StartAsync(replica, entry).ConfigureAwait(false);
            throw;
        }

        // A group that began anew while this process was away has the same name, and none of its data.
        if (await _process.ClusterOfJournalAsync(entry).ConfigureAwait(false) is { } own && own != cluster
            && !cluster.Supersedes(own))
            Keep(entry, $"it belongs to cluster {own}, and the group now has cluster {cluster}");
        else
            await DeleteAsync(entry, "whose replica has moved away").ConfigureAwait(false);
        await Follower.TellDeletedAsync(entry, Self.Value).ConfigureAwait(false);
    }

    /// <exception cref="NoAnswerException">The leaders of the system group and of the group don't both confirm it.</exception>
    /// <returns>The cluster of the group.</returns>
    private async Task<ClusterId> RequireReleasedAsync(CatalogEntry entry)
    {
        var placement = (await Follower.Formation.AskLeaderAsync(entry).ConfigureAwait(false))?.Placement;
        var leader = placement?.Includes(Self.Value) == false
            ? await _inquiries.ConfirmLeaderAsync(entry.Id, placement.Voters.Select(v => new NodeId(v))).ConfigureAwait(false)
            : null;
        if (leader is not { IsChangingMembers: false } || leader.ClusterId.Value != placement!.Cluster
            || leader.Members.Any(member => member.NodeId == Self) || leader.Learners.Any(learner => learner.NodeId == Self))
            throw new NoAnswerException($"Group {entry.Name} may still need {Self}.");
        return leader.ClusterId;
    }

    private async Task DeleteAsync(CatalogEntry entry, string why)
    {
        await _process.DeleteJournalAsync(entry).ConfigureAwait(false);
        _log.Info("{Node} has deleted its data of group {Group}, {Reason}.", Self, entry.Name, why);
    }

    private void Keep(CatalogEntry entry, string why)
    {
        _process.KeepJournal(entry);
        _log.Warning("{Node} no longer runs group {Group}, but keeps its data, because {Reason}.", Self, entry.Name, why);
    }

    private async Task DropAsync(Replica replica, CatalogEntry entry)
    {
        if (replica.Runs || entry.IsHostedBy(Self))
        {
            var mayBeUnknown =
                replica.IsForgotten && (await OwnClusterAsync(_settings.Group).ConfigureAwait(false)).Generation() > 0;
            await StopAsync(replica, entry).ConfigureAwait(false);
            if (mayBeUnknown) Keep(entry, "the recovered system group does not know it");
            else await DeleteAsync(entry, "which was dropped").ConfigureAwait(false);
            await Follower.TellDeletedAsync(entry, Self.Value).ConfigureAwait(false);
        }

        _process.Forget(entry);

        // A group of the program keeps its mark, and so its entry: a new one of that name would meet its journals.
        if (entry is { IsFormed: true, IsOfProgram: false })
            await Follower.TellDeletedAsync(entry, CatalogEntry.FormedMark).ConfigureAwait(false);
        if (entry.Hosts.Count == 0) _replicas.TryRemove(entry.Id, out _);
    }

    private sealed class Replica(CatalogEntry entry)
    {
        public int Wakings;
        public volatile CatalogEntry Entry = entry;
        public volatile bool Runs;

        /// <summary>Whether its node could not use its journal, and whether the replica is known to stay here.</summary>
        public volatile bool IsInDoubt;
        public volatile bool IsConfirmed;

        /// <summary>Whether the catalogue lacks it, and this process has not seen it being dropped.</summary>
        public volatile bool IsForgotten;

        /// <summary>Whether its node takes part in bootstrapping the group.</summary>
        public bool IsFirst { get; set; }

        /// <summary>Whether only the program names the group, and nobody has looked for a journal yet.</summary>
        public bool IsPresumed { get; set; }
    }
}
