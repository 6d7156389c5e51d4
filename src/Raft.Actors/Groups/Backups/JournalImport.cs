using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Backups;

/// <summary>
/// Writes the backup of one group to a node's journal. Each step returns when it is on disk, and throws an
/// <see cref="IOException"/> if the journal is in use or fails.
/// </summary>
internal sealed class JournalImport : IAsyncDisposable
{
    private readonly IActorRef _import;
    private readonly Task _stopped;
    private readonly TimeSpan _timeout;
    private SnapshotBytes _header;

    /// <param name="system">An ActorSystem whose journal is the node's.</param>
    /// <param name="settings">The settings of the node.</param>
    /// <param name="header">The header of the backup.</param>
    public JournalImport(ActorSystem system, RaftSettings settings, SnapshotBytes header)
    {
        var numbers = NewNumbers();
        (_header, _timeout) = (header, settings.StallTimeout());
        _import = system.ActorOf(ActorProps.Create(() => new SnapshotImport(settings, header, numbers)));
        _stopped = _import.WatchAsync();
    }

#pragma warning disable RS0030 // The ids must differ from all others, so they can't be repeatable.
    private static UnusedNumbers NewNumbers() => new(new Random());
#pragma warning restore RS0030

    /// <summary>Returns an id that no cluster has had.</summary>
    public static ClusterId NewClusterId() => NewNumbers().NextClusterId();

    /// <summary>Returns the cluster if the journal has just this backup, and no node has used it; null if it is empty.</summary>
    public async Task<ClusterId?> FindAsync(ClusterRecovery wanted, CancellationToken cancellationToken) =>
        await AskAsync(new SnapshotImport.Find(wanted), cancellationToken).ConfigureAwait(false) as ClusterId?;

    /// <summary>Begins the history of a new cluster. A node that starts on the journal halts until that is complete.</summary>
    public Task BeginAsync(ClusterId cluster, NewHistory history, CancellationToken cancellationToken) =>
        AskAsync(new SnapshotImport.Renumber(history.StartOf(_header.Last, _header.Last.Term, cluster)), cancellationToken);

    /// <summary>Writes the bytes of the snapshot.</summary>
    /// <returns>Their hash.</returns>
    /// <exception cref="InvalidDataException">They are damaged or incomplete.</exception>
    public async Task<Digest> WriteAsync(Stream backup, CancellationToken cancellationToken)
    {
        (_header, var state) = await RaftBackup
            .ReadBytesAsync(backup, _header, bytes => AskAsync(bytes, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return state;
    }

    /// <inheritdoc cref="SnapshotImport.Complete"/>
    public Task CompleteAsync(Digest state, ClusterRecovery? recovery, bool isAlone, CancellationToken cancellationToken) =>
        AskAsync(new SnapshotImport.Complete(state, recovery, _header.Hash) { IsAlone = isAlone }, cancellationToken);

    /// <inheritdoc cref="SnapshotImport.Clear"/>
    public Task ClearAsync(bool onlyChecks, CancellationToken cancellationToken) =>
        AskAsync(new SnapshotImport.Clear(onlyChecks), cancellationToken);

    /// <summary>Begins a base, which keeps its index until the node has applied the entries after it.</summary>
    public Task BeginBaseAsync(CancellationToken cancellationToken) =>
        AskAsync(new SnapshotImport.Renumber(_header.Last), cancellationToken);

    public Task CompleteBaseAsync(Digest state, ClusterRecovery cluster, Term lastTerm, CancellationToken cancellationToken) =>
        AskAsync(new SnapshotImport.Complete(state, cluster, _header.Hash) { LastTerm = lastTerm }, cancellationToken);

    public Task AppendAsync(RaftEvent[] events, CancellationToken cancellationToken) => AskAsync(events, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _import.Tell(PoisonPill.Instance);
        await _stopped.ConfigureAwait(false);
    }

    private async Task<object> AskAsync(object message, CancellationToken cancellationToken)
    {
        var asked = _import.Ask<object>(message, _timeout, cancellationToken);
        await Task.WhenAny(asked, _stopped).ConfigureAwait(false);
        if (!asked.IsCompleted) throw new IOException("The journal can't be read or written. See the log.");
        if (asked.Exception?.InnerException is AskTimeoutException)
            throw new IOException($"The journal has not answered for {_timeout.TotalSeconds} s.");
        var answer = await asked.ConfigureAwait(false);
        return answer is Status.Failure { Cause: var cause } ? throw new IOException(cause.Message, cause) : answer;
    }
}
