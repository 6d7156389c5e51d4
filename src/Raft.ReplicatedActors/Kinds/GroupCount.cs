namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Compares the option <c>Groups</c> with the number in the data of each group. With another number the process would look for
/// actors in the wrong groups, and find empty ones. Thread-safe.
/// </summary>
/// <param name="configured">The option.</param>
internal sealed class GroupCount(int configured)
{
    private readonly bool[] _agrees = new bool[configured];
    private readonly TaskCompletionSource<string> _mismatch = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with a sentence for the operator if a group has another number.</summary>
    public Task<string> Mismatch => _mismatch.Task;

    /// <summary>The sentence for a process that has another number than its data.</summary>
    public static string Refusal(int stored, int configured) =>
        $"The names of these actors are spread over {stored} groups, and the sender has {configured}: set Groups to {stored}. "
        + "It can't change.";

    /// <summary>Whether a group is known to have the configured number.</summary>
    public bool Agrees(int group) => Volatile.Read(ref _agrees[group]);

    /// <summary>A group has this number; it may be an added one.</summary>
    public void OnStored(int group, int stored)
    {
        if (stored != configured) _mismatch.TrySetResult(Refusal(stored, configured));
        else if (group < configured) Volatile.Write(ref _agrees[group], true);
    }
}
