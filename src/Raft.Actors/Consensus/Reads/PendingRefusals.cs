using Akka.Actor;
using Raft.Actors.Sessions;

namespace Raft.Actors.Reads;

/// <summary>
/// Refused commands that may be repetitions. Each waits until the proposals that the leader accepted before it are committed,
/// because its first attempt may be among them.
/// </summary>
internal sealed class PendingRefusals
{
    private readonly Queue<(IActorRef Client, RefusedCommand Command, long After)> _waiting = new();
    private long _committed;

    public int Count => _waiting.Count;

    public IEnumerable<(IActorRef Client, RefusedCommand Command)> All => _waiting.Select(w => (w.Client, w.Command));

    /// <param name="client">The client.</param>
    /// <param name="command">The command.</param>
    /// <param name="uncommitted">The number of accepted proposals that are not committed yet.</param>
    public void Add(IActorRef client, RefusedCommand command, int uncommitted) =>
        _waiting.Enqueue((client, command, _committed + uncommitted));

    public void OnCommitted(int proposals) => _committed += proposals;

    /// <summary>Removes and returns the next command that waits for no proposal; null if there is none.</summary>
    public (IActorRef Client, RefusedCommand Command)? Next()
    {
        if (!_waiting.TryPeek(out var next) || next.After > _committed) return null;
        _waiting.Dequeue();
        return (next.Client, next.Command);
    }
}
