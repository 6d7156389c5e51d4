using Akka.Actor;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;

namespace Raft.Actors.Catalog;

/// <summary>Runs the nodes of created groups in an ActorSystem.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="systemGroup">This process's node of the system group.</param>
/// <param name="directory">The addresses of the nodes.</param>
/// <param name="kinds">Creates an empty state machine of each kind that this process knows.</param>
internal sealed class GroupProcess(
    ActorSystem system, RaftGroup systemGroup, NodeDirectory directory, IReadOnlyDictionary<string, Func<IStateMachine>> kinds)
    : IGroupProcess<LocalGroup>
{
    public ILoggingAdapter Log { get; } = Logging.GetLogger(system, "GroupReconciler");

    public bool HasEnded => system.WhenTerminated.IsCompleted;

    private NodeId Self => systemGroup.Settings.NodeId;

    /// <summary>
    /// Returns <c>raft.members</c> of a node. One that was added later takes no part in bootstrapping the group: it asks to be
    /// added.
    /// </summary>
    /// <param name="first">The first members of the group.</param>
    /// <param name="self">The node; null if its address is unknown.</param>
    public static IReadOnlyList<RaftMember> MembersFor(IReadOnlyList<RaftMember> first, RaftMember? self) =>
        self is null || first.Any(member => member.Id == self.Id) ? first : [.. first, self];

    /// <summary>Returns why this process can't run a kind of group, as a clause; null if it can.</summary>
    public string? WhyUnknown(string kind) => kinds.ContainsKey(kind)
        ? null
        : $"this program knows no kind of group named {kind}, only "
            + $"{string.Join(", ", kinds.Keys.Order(StringComparer.Ordinal))}.";

    /// <summary>Reaches the nodes of a group in all processes.</summary>
    public GroupNodes NodesOf(CatalogEntry entry) =>
        new((ExtendedActorSystem)system, entry.Id, directory, new OwnCluster(configured: null));

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => systemGroup.Changes.WatchPrefix("", after);

    public LocalGroup Start(CatalogEntry entry, Func<RaftSettings, RaftSettings> guarded)
    {
        var group = new LocalGroup(entry, NodesOf(entry));
        try
        {
            return group.With(StartNode(entry, guarded));
        }
        catch (Exception e)
        {
            Log.Warning("{Node} can't run group {Group}: {Reason}", Self, entry.Name, e.Message);
            return group.Without(system, Self, e.Message.TrimEnd('.'));
        }
    }

    public Task StopAsync(LocalGroup group) => group.StopAsync();

    public Task DeleteJournalAsync(CatalogEntry entry)
    {
        var persistenceId = RaftSettings.PersistenceIdOf(systemGroup.Settings.JournalCluster, entry.Id, Self);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new JournalDeletion(persistenceId, ended)));
        return ended.Task;
    }

    public Task FindLeaderAsync(CatalogEntry entry) =>
        NodesOf(entry).FindLeaderAsync(systemGroup.Settings.ElectionTimeoutMax, CancellationToken.None);

    public Task PauseAsync(TimeSpan time) => Pause.ForAsync(time);

    private RaftGroup StartNode(CatalogEntry entry, Func<RaftSettings, RaftSettings> guarded)
    {
        if (WhyUnknown(entry.Kind) is { } why) throw new RaftConfigurationException(why);
        var machine = kinds[entry.Kind];
        StateMachineTrial.Run(machine);
        var first = MembersOf(entry);
        foreach (var member in first) directory.PutIfNew(member);
        var members = MembersFor(first, directory.Find(Self));
        var config = RaftConfig.ForCreated(system.Settings.Config, systemGroup.Settings, entry.Name, entry.Id, members);
        var settings = new RaftSettings(config) { Recovery = systemGroup.Settings.Recovery };
        return RaftGroup.Start(system, guarded(settings), machine, directory);
    }

    private static List<RaftMember> MembersOf(CatalogEntry entry)
    {
        try
        {
            return [.. entry.Members.Select(RaftMember.Parse)];
        }
        catch (FormatException e)
        {
            throw new RaftConfigurationException(
                $"it was created with the members {string.Join(", ", entry.Members)}, of which one has no valid address, so it "
                + "has no data: drop it and create it again.",
                e);
        }
    }
}
