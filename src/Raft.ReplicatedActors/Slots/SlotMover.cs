using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>
/// Adds groups as the service needs them, and begins one move after the other until the slots are spread evenly. It keeps nothing
/// that the groups could not tell its successor, and a former one that goes on does no harm (docs/design/slots.md).
/// </summary>
/// <param name="set">The groups.</param>
/// <param name="steps">Sends the steps.</param>
/// <param name="maxGroups">The number up to which groups are added.</param>
/// <param name="time">The clock of the process.</param>
internal sealed class SlotMover(IGroupSet set, MoveSteps steps, int maxGroups, SlotRetryOptions time)
{
    /// <summary>How often it looks at what its process knows, and how often routes are published during moves.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Groups never merge, so a burst must not split one. Nor must the compiler's work after a start.</summary>
    public static readonly TimeSpan LopsidedFor = TimeSpan.FromMinutes(1);

    private const int MaxNoteBytes = 250 << 10;

    /// <summary>Since when there have been at least one process, two, and so on.</summary>
    private readonly List<TimeSpan> _processesSince = [];
    private int _processes;
    private SetLoad _load;
    private TimeSpan? _lopsidedSince;
    private (int Groups, int Recoveries, long Note) _spreadOver;
    private TimeSpan _publishedAt;
    private int _asked;

    /// <inheritdoc cref="Hosting.ReplicatedActorsOptions.SplitAtBytes"/>
    public long SplitAtBytes { get; init; }

    /// <inheritdoc cref="Hosting.ReplicatedActorsOptions.SplitAfter"/>
    public TimeSpan SplitAfter { get; init; }

    /// <summary>Learns why slots can't move now, as a sentence.</summary>
    public Action<string> OnObstacle { get; init; } = _ => { };

    /// <summary>Learns that the slots are spread evenly over so many groups, after some have moved.</summary>
    public Action<int> OnSpread { get; init; } = _ => { };

    private int Wanted =>
        SlotPlanner.GroupsWanted(Math.Max(set.Count, steps.Groups), _processes, maxGroups, _load, SplitAtBytes);

    private int Recoveries => Enumerable.Range(0, set.Count).Sum(set.GenerationOf);

    /// <summary>A recovered group waits for the repair, so that does not wait for further groups.</summary>
    private bool NeedsRepair => !Enumerable.Range(0, set.Count).All(g => SlotRepair.IsDone(set, g, set.GenerationOf(g)));

    /// <summary>Runs until it is cancelled. While nothing changes it asks no group, so they can hibernate.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Measure();
            try
            {
                if (Wanted is var groups && groups > steps.Groups && (groups, Recoveries, set.Note.Version) != _spreadOver)
                    await SpreadAsync(NeedsRepair ? set.Count : groups, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is RaftClientException or RaftGroupException)
            {
                await ReportAsync(_asked < 0 ? e.Message : $"Group {_asked}: {e.Message}", cancellationToken)
                    .ConfigureAwait(false);
            }

            await time.Pause(Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    private void Measure()
    {
        var (load, now) = (set.Load, time.Clock());
        _lopsidedSince = load.IsLopsided ? _lopsidedSince ?? now : null;
        _load = load with { IsLopsided = now - _lopsidedSince >= LopsidedFor };
        var processes = set.Processes;
        if (_processesSince.Count > processes) _processesSince.RemoveRange(processes, _processesSince.Count - processes);
        while (_processesSince.Count < processes) _processesSince.Add(now);

        // A load is a reason of its own to use the processes that hold the replicas, but not one that may be passing.
        var lasting = _processesSince.Count(since => now - since >= SplitAfter);
        _processes = load.IsEmpty ? processes : Math.Max(lasting, _load.IsLopsided ? Math.Min(processes, load.Replicas) : 0);
    }

    private async Task SpreadAsync(int groups, CancellationToken cancellationToken)
    {
        _asked = -1;
        await set.GrowAsync(groups, cancellationToken).ConfigureAwait(false);
        var (note, generations) = (set.Note.Version, Enumerable.Range(0, groups).Select(set.GenerationOf).ToArray());
        var census = await SlotCensus.TakeAsync(steps, groups, cancellationToken).ConfigureAwait(false);
        if (census.Groups[0].Version == 0) return;

        // A group that has no slots of a move can still get a release of calls that names them.
        foreach (var (group, _) in census.Groups.Index().Where(group => !group.Item.IsPrepared).ToArray())
            await TakeAsync(census, group, new MoveStep { Prepare = new PrepareMoves() }, cancellationToken)
                .ConfigureAwait(false);

        if (!await RepairAsync(census, cancellationToken).ConfigureAwait(false)) return;
        _asked = -1;
        await ChangeNoteAsync(old => Compared(old, generations), cancellationToken).ConfigureAwait(false);
        var hasMoved = false;
        while (SlotPlanner.Next(census.Counts) is { } move)
        {
            Measure();
            if (Wanted != groups || !await TryMoveAsync(census, move, cancellationToken).ConfigureAwait(false)) return;
            hasMoved = true;
            if (time.Clock() - _publishedAt >= Interval)
                await PublishAsync(census, spreadOver: 0, cancellationToken).ConfigureAwait(false);
        }

        await PublishAsync(census, groups, cancellationToken).ConfigureAwait(false);
        _spreadOver = (groups, generations.Sum(), note);
        if (hasMoved) OnSpread(groups);
    }

    private static SlotsNote Compared(SlotsNote note, int[] generations)
    {
        note.Generations.Clear();
        note.Generations.Add(generations);
        return note;
    }

    /// <summary>Takes the next step that a recovery has lost, unless a handoff is under way.</summary>
    /// <returns>Whether each slot had exactly one owner.</returns>
    private async Task<bool> RepairAsync(SlotCensus census, CancellationToken cancellationToken)
    {
        if (census.Groups.Any(group => group.Outgoing is not null)) return false;
        if (SlotRepair.Next(steps.Groups, census.Groups) is not var (number, step))
            return census.IsWhole ? true : throw new RaftUnavailableException("Not every slot is in exactly one known group.");
        await steps.TakeAsync(_asked = number, census.Groups[0].Version, step, Empty.Parser, cancellationToken)
            .ConfigureAwait(false);
        return false;
    }

    /// <summary>A handoff can't be taken back, so the target first shows that it has a leader and space.</summary>
    /// <returns>False if somebody else has moved slots, so that the census is outdated.</returns>
    private async Task<bool> TryMoveAsync(SlotCensus census, PlannedMove move, CancellationToken cancellationToken)
    {
        var (prepare, had) = (new MoveStep { Prepare = new PrepareMoves { IsTarget = true } }, census.Groups[move.Target].Owners);
        await TakeAsync(census, move.Target, prepare, cancellationToken).ConfigureAwait(false);
        if (!Equals(had, census.Groups[move.Target].Owners)) return false;

        var request = new BeginHandoff { Moves = census.Groups[move.Source].Moves, Target = move.Target, Slots = move.Slots };
        request.TargetFormat = census.Groups[move.Target].Format;
        await TakeAsync(census, move.Source, new MoveStep { Begin = request }, cancellationToken).ConfigureAwait(false);
        for (var wait = time.Begin(); census.Groups[move.Source].Outgoing is not null;)
        {
            await wait.PauseAsync(cancellationToken).ConfigureAwait(false);
            census.Update(move.Source, await steps.ReadAsync(move.Source, cancellationToken).ConfigureAwait(false));
        }

        census.Update(move.Target, await steps.ReadAsync(_asked = move.Target, cancellationToken).ConfigureAwait(false));
        return census.Groups[move.Source].Moves == request.Moves + 1 && census.IsWhole;
    }

    private async Task TakeAsync(SlotCensus census, int group, MoveStep step, CancellationToken cancellationToken) =>
        census.Update(group, await steps
            .TakeAsync(_asked = group, census.Groups[0].Version, step, GroupSlots.Parser, cancellationToken)
            .ConfigureAwait(false));

    /// <summary>If the routes are too many, the shortest runs of slots are left to redirects.</summary>
    private Task PublishAsync(SlotCensus census, int spreadOver, CancellationToken cancellationToken)
    {
        (_asked, _publishedAt) = (-1, time.Clock());
        var note = new SlotsNote { Owners = census.ToMap(shortest: 1).ToRuns(), SpreadOver = spreadOver };
        for (var shortest = 2; note.CalculateSize() > MaxNoteBytes; shortest *= 2) note.Owners = census.ToMap(shortest).ToRuns();
        return ChangeNoteAsync(old => new SlotsNote(note) { Generations = { old.Generations } }, cancellationToken);
    }

    private async Task ReportAsync(string obstacle, CancellationToken cancellationToken)
    {
        OnObstacle(obstacle);
        try
        {
            await ChangeNoteAsync(note => new SlotsNote(note) { Obstacle = obstacle }, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or RaftGroupException)
        {
            // The system group has no leader, which operators see anyway.
        }
    }

    private async Task ChangeNoteAsync(Func<SlotsNote, SlotsNote> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (version, bytes) = await set.ReadNoteAsync(cancellationToken).ConfigureAwait(false);
            var changed = change(SlotsNote.Parser.ParseFrom(bytes.Span)).ToByteArray();
            if (bytes.Span.SequenceEqual(changed)) return;
            if (await set.TrySetNoteAsync(version, changed, cancellationToken).ConfigureAwait(false)) return;
        }
    }
}
