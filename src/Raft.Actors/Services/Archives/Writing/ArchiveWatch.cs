using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Runs in each process, and warns if that could not continue the history that the leader writes, or if the address has lost the
/// history that it remembers. Otherwise the first would show only at a failover, and the second at a restore.
/// </summary>
internal sealed class ArchiveWatch(IArchivedService service, Bucket bucket, RaftBackupOptions options, BackupMemory memory)
{
    private const int MaxReasonLength = 500;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Stores charge more for a write than for a read.</summary>
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMinutes(15);

    private TimeSpan _writeDue = TimeSpan.MinValue;

    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        for (string? before = null; ; await service.PauseAsync(Interval, stop).ConfigureAwait(false))
        {
            // It takes two looks, because a request may fail once, and the news of a new history takes a moment.
            var found = await TryLookAsync(stop).ConfigureAwait(false);
            (var warning, before) = (before is null ? null : found, found);
            if (warning is not null && service.Process.Warning is null) service.Log.Warning("{Warning}", warning);
            service.Process.Warning = warning;
        }
    }

    /// <summary>A process that stops before its first look must remember its backups too.</summary>
    public Task RememberAsync(CancellationToken stop) => memory.Last is null ? TryLookAsync(stop) : Task.CompletedTask;

    private async Task<string?> TryLookAsync(CancellationToken stop)
    {
        try
        {
            if (service.Process.News is { History: { } current, UnchangedAt: { } date }) memory.KeepUnchanged(current, date);
            return service.Process.News is { History: { } name, Keep: var keep, Status.Address: var address }
                ? await LookAsync(address, name, keep, stop).ConfigureAwait(false)
                : null;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            // A store may throw anything.
            return Unfit(e.Message[..Math.Min(e.Message.Length, MaxReasonLength)]);
        }
    }

    private async Task<string?> LookAsync(string address, HistoryName name, TimeSpan keep, CancellationToken stop)
    {
        if (await StoredHistory.FindAsync(bucket, name, stop).ConfigureAwait(false) is not { } history)
        {
            // Either of the two may be wrong.
            var past = memory.Last?.Address == bucket.Address ? $", and {service.Self} has seen earlier backups there" : "";
            return $"The leader writes backups to {address}, and {service.Self} does not see them at {bucket.Address}{past}. "
                + "Give all nodes the same address, mount and server.";
        }

        if (history.Mark.KeyId.Length == 0 && bucket.KeyId.Length > 0)
            return $"The leader writes unencrypted backups, although {service.Self} has a key. Give that key to all nodes.";
        if (history.WhyUnreadable is not null)
            return Unfit($"Its backup key is not that of the leader's history {name.Number}. Give all nodes the same one.");
        if (options.NamedKeep is { } own && (own - keep).Duration().TotalSeconds >= 1)
            return $"{service.Self} keeps backups for {Readable.Duration(own)}, and the leader for {Readable.Duration(keep)}. "
                + "Give all nodes the same Keep, because each prunes by its own when it leads.";
        if (service.Now >= _writeDue)
        {
            // The mark exists, so this changes nothing.
            await history.TryMarkAsync(stop).ConfigureAwait(false);
            _writeDue = service.Now + WriteInterval;
        }

        if (await FindLostAsync(history, keep, stop).ConfigureAwait(false) is { } lost)
            return $"{bucket.Address} has lost this service's earlier backups (history {lost.Number}), so new ones have begun. "
                + "Check the mount. If the old ones are gone, this warning ends when they would have expired.";
        memory.Keep(bucket.Address, name);
        return null;
    }

    private async Task<HistoryName?> FindLostAsync(StoredHistory now, TimeSpan keep, CancellationToken stop) =>
        memory.Last is var (address, former) && address == bucket.Address && former != now.Name
        && service.UtcNow - DateTimeOffset.FromUnixTimeMilliseconds(now.Mark.Began) < keep
        && now.EndOf(former) is null
        && await StoredHistory.FindAsync(bucket, former, stop).ConfigureAwait(false) is null
            ? former
            : null;

    private string Unfit(string why) => $"{service.Self} could not take over the backups. {why}";
}
