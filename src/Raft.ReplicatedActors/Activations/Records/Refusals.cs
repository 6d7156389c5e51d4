using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>Follows whether a run of a handler has answered each refusal with a further command. Thread-safe.</summary>
internal sealed class Refusals
{
    private readonly Lock _lock = new();
    private int _underWay;
    private bool _areParallel;

    /// <summary>The commands of other branches say nothing about the one that was refused.</summary>
    private bool _wasInBranch;

    public bool AreUnanswered { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void OnCalling()
    {
        lock (_lock) (_areParallel, AreUnanswered) = (_underWay++ > 0, _wasInBranch);
    }

    /// <param name="outcome">Null if the call has thrown.</param>
    public void OnReturned(Outcome? outcome)
    {
        lock (_lock)
        {
            _underWay--;
            if (outcome is { HasRefused: true }) (AreUnanswered, _wasInBranch) = (true, _wasInBranch || _areParallel);
        }
    }
}
