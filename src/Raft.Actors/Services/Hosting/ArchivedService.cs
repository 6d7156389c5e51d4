using Akka.Actor;
using Akka.Event;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;


/// <summary>Gives the archiver the groups of an ActorSystem.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="first">The settings of this process's node in the first group.</param>
internal sealed class ArchivedService(ActorSystem system, RaftSettings first) : IArchivedService
{
    public NodeId Self => first.NodeId;

    public IArchivedGroup First => field ??= Ready.First;

    public NodeArchiving Process => NodeArchiving.Of(system)!;

    public TimeSpan Now => system.Scheduler.HighResMonotonicClock;

    public DateTimeOffset UtcNow => system.Scheduler.Now;

    public ILoggingAdapter Log { get; } = Logging.GetLogger(system, typeof(Archiver));

    public IReadOnlyList<GroupId> LeftOut => Groups.LeftOut;

    public IReadOnlyList<NodeId> WithoutBackups => Ready.Unready;

    private ArchivingNodes Ready => field ??= new ArchivingNodes(Self, Of(Groups.Serve(first.Group.Value)));

    private RaftGroups Groups => RaftGroups.Get(system);

#pragma warning disable RS0030 // A tag must differ from those of all other processes.
    public long NewTag() => Random.Shared.NextInt64();
#pragma warning restore RS0030

    public Task PauseAsync(TimeSpan time, CancellationToken stop) => Pause.ForAsync(time, stop);

    public async Task<IReadOnlyList<IArchivedGroup>> ListAsync(CancellationToken stop)
    {
        await Groups.Runtime.CompleteAsync(stop).ConfigureAwait(false);
        List<IArchivedGroup> all = [];
        for (var after = 0L; Groups.Cataloged is { } placed;)
        {
            var page = await placed.Context.Follower.Catalog
                .QueryAsync(new CatalogQuery(after), ReadConsistency.Linearizable, stop)
                .ConfigureAwait(false);
            if (page.Answer.Entries is not [.., var last]) break;
            all.AddRange(page.Answer.Entries.Where(entry => !entry.IsDropped && !Groups.Runtime.Unused.Contains(entry))
                .Select(entry => new Reached(entry.Id, placed.Routes.NodesOf(entry), MayBeEmpty: !entry.IsFormed)));
            after = last.Created;
        }

        return [.. all.Concat(Groups.Names.Select(Groups.Serve).Select(Of)).Select(Ready.Guard).Prepend(First)
            .DistinctBy(group => group.Id)];
    }

    private static Reached Of(ServedGroup group) =>
        new(group.Id, group.Require().Inspection.Nodes, MayBeEmpty: false) { Own = group.Gateway is null ? group.Group : null };

    private sealed record Reached(GroupId Id, GroupNodes All, bool MayBeEmpty) : IArchivedGroup
    {
        /// <summary>This process's node, which may have no address.</summary>
        public RaftGroup? Own { get; init; }

        public IEnumerable<NodeId> Nodes => Own?.Self is { } self ? All.Ids.Union([self]) : All.Ids;

        public Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken stop)
            where T : class => Own?.Self == node
            ? GroupNodes.AskAsync<T>(Own.Node, node, message, timeout, stop)
            : All.AskAsync<T>(node, message, timeout, stop);
    }
}
