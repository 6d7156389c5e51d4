using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Placed groups of one kind whose number can grow. The program names the first ones, and the others are created. Thread-safe.
/// </summary>
/// <param name="name">The name of the set.</param>
/// <param name="placed">All placed groups; their first use starts the system group.</param>
internal sealed class PlacedSet(string name, Lazy<PlacedGroups> placed) : IPlacedSet, ILocalReplicas
{
    public RaftSettings Settings =>
        Groups.Routes.SettingsOf(Groups.Routes.Find(NameOf(0))).WithMarkerIn(JournalSetup.FolderOf(Permanent.Inspection.System));

    public RaftGroup Permanent => Groups.SystemNode;

    public int Count
    {
        get
        {
            var count = 0;
            while (Groups.Routes.Find(NameOf(count)) is ({ IsOfProgram: true } or { IsFormed: true }) and var entry
                && entry.Kind == Kind)
                count++;
            return count;
        }
    }

    public int Processes => Follower.Reader.Table?.Processes.Count(process => process.Stays()) ?? 0;

    public SetLoad Load
    {
        get
        {
            var replicas = Groups.Routes.SettingsOf(Groups.Routes.Find(NameOf(0))).Replicas;
            if (Groups.Context.Seen is not { } seen) return new SetLoad(replicas, Bytes: 0, IsLopsided: false);
            var leaders = seen.Entries.Where(entry => entry.Kind == Kind).Select(seen.LeaderOf)
                .OfType<(string Node, Planning.ReplicaReport Replica)>()
                .Select(leader => (leader.Replica, seen.Reports[leader.Node].Facts));
            var load = SetLoad.Of(replicas, [.. leaders], seen.Reports.Values.Select(report => report.Facts));
            return load with { IsEmpty = load.Bytes == 0 && leaders.Count() >= Math.Max(1, Count) };
        }
    }

    public SetNote Note => NoteIn(Follower.Reader.Table);

    private string Kind { get; } = CatalogEntry.KindOfSet(name);

    private PlacedGroups Groups => placed.Value;

    private CatalogFollower Follower => Groups.Context.Follower;

    /// <summary>Returns the number in the name of one of the groups.</summary>
    public static int NumberOf(string group) => int.Parse(group.AsSpan(group.LastIndexOf('-') + 1), provider: null);

    public string NameOf(int number) => $"{name}-{number}";

    public RaftGroup ReplicaOf(int number) => Groups.Serve(NameOf(number))!.Group!;

    public IRaftClient ClientOf(int number) => Groups.Routes.ClientOf(NameOf(number), Kind);

    public int GenerationOf(int number) => Groups.Routes.Find(NameOf(number))?.Placement?.ClusterId()?.Generation() ?? 0;

    public void DeliverFromEachReplica(Func<int, DeliverEffects> effectsOf) => Groups.Nodes.RunWithEach(
        entry => entry.Kind == Kind,
        (entry, replica, stops) => replica.DeliverAsync(effectsOf(NumberOf(entry.Name)), stops));

    public Task WhenAsync(Func<bool> isMet, CancellationToken cancellationToken) => Follower.WhenAsync(isMet, cancellationToken);

    public async Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken)
    {
        for (var after = 0L; ;)
        {
            var page = await Follower.Catalog.QueryAsync(new CatalogQuery(after), cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            if (page.Answer.Entries is not [.., var last]) return false;
            if (page.Answer.Entries.Any(entry => entry.IsOfProgram && entry.Name == NameOf(1))) return true;
            after = last.Created;
        }
    }

    /// <summary>Nothing uses a group before it is formed, so one whose first members don't all start is created anew.</summary>
    public async Task GrowAsync(int count, CancellationToken cancellationToken)
    {
        var own = Permanent.GetStatusAsync(Groups.Context.Settings.Client.RequestTimeout, node: null, cancellationToken);
        if ((await own.ConfigureAwait(false)).ClusterId.IsDrill() && Count < count)
            throw new GroupRefusedException("A drill can't be split, because a new group would send effects.");
        for (var number = Count; number < count; number++)
        {
            try
            {
                await Groups.Administration.CreateAsync(NameOf(number), Kind, cancellationToken).ConfigureAwait(false);
            }
            catch (NoAnswerException) when (Groups.Routes.Find(NameOf(number)) is { IsFormed: false } unformed)
            {
                await Groups.Context.SendAsync(new PlacementCommand { DropUnformed = unformed.Created }, cancellationToken)
                    .ConfigureAwait(false);
                throw new NoAnswerException(
                    $"The group {unformed.Name} has found no leader, because processes are missing. Repeat the call.");
            }
        }
    }

    public async Task<SetNote> ReadNoteAsync(CancellationToken cancellationToken) => NoteIn(
        (await Follower.Catalog.QueryAsync(new CatalogQuery(After: 0, Max: 1), cancellationToken: cancellationToken)
            .ConfigureAwait(false)).Answer.Table);

    public async Task<bool> TrySetNoteAsync(long version, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        Follower.Reader.Table is not null
        && (await Groups.Context.SendAsync(
            new PlacementCommand { Note = new StoredNote(name, version, bytes) }, cancellationToken)
            .ConfigureAwait(false)).Refused is null;

    /// <summary>Until placement has begun, a member of the system group may be unable to apply what the work sends.</summary>
    public async Task RunAsPlannerAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        await Follower.WhenAsync(() => Follower.Reader.Table is not null, cancellationToken).ConfigureAwait(false);
        await Groups.SystemNode.RunUnderLeaseAsync((_, leads) => work(leads), cancellationToken).ConfigureAwait(false);
    }

    private SetNote NoteIn(PlacementTable? table) =>
        table?.Notes.FirstOrDefault(note => note.Name == name) is { } found ? new SetNote(found.Version, found.Bytes) : default;
}
