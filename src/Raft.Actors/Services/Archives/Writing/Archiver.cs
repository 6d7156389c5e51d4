using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Backs a service up while this process leads its first group (docs/design/archive.md). Its parts run side by side and repeat
/// what fails, so a slow store delays neither the cuts nor the news of it. Leadership only saves work: two archivers are safe.
/// </summary>
internal sealed class Archiver(IArchivedService service, Bucket bucket, RaftBackupOptions options)
{
    private const int MaxProblemLength = 500;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CutInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(4);

    /// <summary>An election is no reason for an alarm.</summary>
    private static readonly TimeSpan AlarmAfter = TimeSpan.FromSeconds(5);

    /// <summary>How long a former leader tries to add the base that it has finished.</summary>
    private static readonly TimeSpan Handover = TimeSpan.FromSeconds(15);

    private volatile ArchiveState? _state;
    private volatile ServiceCut? _reported;

    /// <inheritdoc cref="BackupMemory.FormerNews"/>
    public GetCommitPosition? FormerNews { get; init; }

    /// <summary>
    /// The point of the newest news, if this process sent that. News makes a point look newer by the time that it took to
    /// arrive, so its sender must go by its own record, or nobody would warn.
    /// </summary>
    private ServiceCut? Reported => _reported is { } cut && !(service.Process.News?.UnchangedAt > cut.Date) ? cut : null;

    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            if (await LeadsAsync(stop).ConfigureAwait(false)) await ArchiveAsync(stop).ConfigureAwait(false);
            await service.PauseAsync(Tick, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until what is committed now can be restored, but no longer than a time. A follower waits too, because the leader
    /// needs a majority for that point, and tells it of each.
    /// </summary>
    /// <returns>False if it has warned that the archive may lack writes.</returns>
    public async Task<bool> FlushAsync(TimeSpan limit, CancellationToken stop)
    {
        for (var began = service.Now; ; await service.PauseAsync(Tick / 5, stop).ConfigureAwait(false))
        {
            var (state, waited) = (_state, service.Now - began);
            state?.IsHurried = true;
            var own = await service.First.TryAskAsync<CommitPosition>(service.Self, new GetCommitPosition(), stop)
                .ConfigureAwait(false);
            var age = service.Now - (state?.Restorable ?? Reported)?.Began ?? own?.RestorableAge;
            if (own?.Cluster.IsDrill() == true || age <= waited)
            {
                if (state is not null) Report(state, problems: [], stop);
                return true;
            }

            // A follower of an archiver that is stuck or gone would only delay its stop.
            if (waited < limit && (state is not null || age < AlarmAfter + waited)) continue;
            var writes = age is { } time ? $"the writes of the last {(int)time.TotalSeconds} s" : "any write";
            service.Log.Warning("{Node} stops, and {Address} may lack {Writes}.", service.Self, bucket.Address, writes);
            return false;
        }
    }

    /// <summary>CancelAsync would continue in the thread pool, which a simulation must stay out of.</summary>
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private async Task<bool> LeadsAsync(CancellationToken stop) =>
        await service.First.TryAskAsync<CommitPosition>(service.Self, new GetCommitPosition(), stop).ConfigureAwait(false)
            is { Last: not null } own && !own.Cluster.IsDrill();

    private async Task ArchiveAsync(CancellationToken stop)
    {
        using var term = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var state = _state = new ArchiveState { FormerNews = service.Process.News ?? FormerNews };
        var cuts = new CutTaker(service, state.Tags, group => state.End?.LastOf(group) ?? LogIndex.Zero);
        var upkeep = new ArchiveUpkeep(service, bucket, state);
        BaseUploader[] bases = [new(service, state, header => header.Current), new(service, state, header => header.Next)];
        (Func<CancellationToken, Task> Step, TimeSpan Pause)[] parts =
        [
            (new LogShipper(service, bucket, options, state).StepAsync, TimeSpan.Zero),
            (ended => CutAsync(cuts, state, ended), TimeSpan.Zero),
            (bases[0].StepAsync, Tick), (bases[1].StepAsync, Tick),
            (upkeep.AuditAsync, CutInterval), (upkeep.PruneAsync, CutInterval),
        ];
        var problems = new string?[parts.Length];
        foreach (var (at, (step, pause)) in parts.Index())
            _ = RepeatAsync(step, pause, why => Note(problems, at, why), term.Token);

        // If a base ended with the leadership, a large one might never be finished.
        for (var (busyAt, leads) = (service.Now, true); ; leads = await LeadsAsync(stop).ConfigureAwait(false))
        {
            if (leads) Report(state, problems, stop);
            if (leads || state.IsHurried || Array.Exists(bases, one => one.IsBusy)) busyAt = service.Now;
            else if (state.Bases.IsEmpty || service.Now - busyAt > Handover) break;
            await service.PauseAsync(CutInterval, stop).ConfigureAwait(false);
        }

        _state = null;
        Cancel(term);
    }

    private async Task CutAsync(CutTaker cuts, ArchiveState state, CancellationToken stop)
    {
        var began = service.Now;
        state.Cuts.Add(await cuts.TakeAsync(stop).ConfigureAwait(false));
        for (var left = Tick; left > TimeSpan.Zero; left = state.IsHurried ? TimeSpan.Zero : began + CutInterval - service.Now)
            await service.PauseAsync(left < Tick ? left + TimeSpan.FromMilliseconds(1) : Tick, stop).ConfigureAwait(false);
    }

    private async Task RepeatAsync(
        Func<CancellationToken, Task> step, TimeSpan pause, Action<string?> report, CancellationToken stop)
    {
        for (var (failedAt, isLogged) = (default(TimeSpan?), false); !stop.IsCancellationRequested;)
        {
            var began = service.Now;
            try
            {
                await step(stop).ConfigureAwait(false);
                (failedAt, isLogged) = (null, false);
                report(null);
                if (pause > TimeSpan.Zero) await service.PauseAsync(pause, stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // A store may throw anything, and backups must not end with it.
                var why = e.Message[..Math.Min(e.Message.Length, MaxProblemLength)];
                var lasted = service.Now - (failedAt ??= began);
                var isAlarm = lasted >= AlarmAfter
                    || e is not (RaftGroupException or RaftClientException or ObjectDisposedException);
                if (isAlarm) report(why);
                if (isAlarm && !isLogged)
                    service.Log.Warning("The backups to {Address} are behind: {Reason}", bucket.Address, why);
                isLogged |= isAlarm;
                await service.PauseAsync(Tick + (lasted / 8 < MaxPause ? lasted / 8 : MaxPause), stop).ConfigureAwait(false);
            }
        }
    }

    private void Note(string?[] problems, int part, string? why)
    {
        if (Interlocked.Exchange(ref problems[part], why) is not null && Array.TrueForAll(problems, one => one is null))
            service.Log.Info("The backups to {Address} work again.", bucket.Address);
    }

    private void Report(ArchiveState state, string?[] problems, CancellationToken stop)
    {
        var (header, problem) = (state.End?.Header, Array.Find(problems, one => one is not null));
        var (generations, age) = (header?.Generations ?? [], service.Now - state.Restorable?.Began);
        _reported = state.Restorable ?? _reported;
        if (header is { Current: null } && generations.Count > 0)
            problem ??= "The archive has a gap, and new bases are being uploaded.";
        var (audit, history) = (state.Audit, state.End?.History.Name);
        var whole = generations.SkipWhile(one => one.Number <= audit?.LostGeneration).ToArray();
        DateTimeOffset? oldest = age is not null && whole is [var first, ..]
            ? DateTimeOffset.FromUnixTimeMilliseconds(first.From)
            : null;
        var status = new BackupStatus(bucket.Address, age ?? TimeSpan.Zero, oldest, problem)
        {
            Warning = whole.Length < generations.Count || generations.Any(one => one.IsDamaged)
                ? $"{bucket.Address} has lost objects, so some earlier times can't be restored. Remove what deletes them, such "
                    + "as a lifecycle rule. This warning ends when they would have expired."
                : WarningOf(audit) ?? WarningOf(service.WithoutBackups),
        };
        var keep = options.KeepOf(header ?? new SegmentHeader());
        var news = new GetCommitPosition { Status = status, History = history, UnchangedAt = state.UnchangedAt, Keep = keep };
        _ = service.First.PollAsync(news, _ => true, stop);
    }

    private static string? WarningOf(IReadOnlyList<NodeId> nodes) => nodes.Count == 0 ? null
        : $"{string.Join(" and ", nodes)} could not take over the backups. Give all nodes the same release and address.";

    /// <summary>The service that came second must move.</summary>
    private string? WarningOf(ArchiveAudit? audit) =>
        audit is not { Others: [var first, ..] others, Of.History.Number: var own } ? null
        : $"{bucket.Address} also has history {string.Join(" and ", others)} of another service, so a restore needs --history "
            + $"{own}, and none happens at the start. " + (first < own
                ? $"Unless that service is gone for good, give this one another address, and then delete history {own}."
                : "Give that service another address, and then delete its history.");
}
