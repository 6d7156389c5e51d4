namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// The number of groups with which a service began. It compares the option <c>Groups</c> with the number in the data of each
/// group: with another number the process would look for actors in the wrong groups, and find empty ones. Without the option, it
/// takes the number from the data. Thread-safe.
/// </summary>
internal sealed class GroupCount
{
    /// <summary>What a new service gets without the option.</summary>
    public const int Default = 1;

    /// <summary>What it got from the releases up to 0.3.</summary>
    public const int FormerDefault = 4;

    private readonly bool[] _agrees;
    private readonly TaskCompletionSource<int> _known = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _mismatch = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="configured">The option; null if it is not set.</param>
    public GroupCount(int? configured)
    {
        _agrees = new bool[configured ?? FormerDefault];
        if (configured is { } groups) Assume(groups);
    }

    /// <summary>The number; <see cref="Default"/> until it is known.</summary>
    public int Value => IsKnown ? _known.Task.Result : Default;

    public bool IsKnown => _known.Task.IsCompleted;

    /// <summary>What the process tells others: the number, or 0 until it is known.</summary>
    public int Reported => IsKnown ? Value : 0;

    /// <summary>Completes when the number is known. It never changes afterwards.</summary>
    public Task Known => _known.Task;

    /// <summary>Asks the service for the number, and starts a new service. It throws unless the number is known then.</summary>
    public Func<CancellationToken, Task> Learn { private get; set; } = static _ => Task.CompletedTask;

    /// <summary>Completes with a sentence for the operator if a group has another number.</summary>
    public Task<string> Mismatch => _mismatch.Task;

    /// <summary>The sentence for a command whose sender has another number.</summary>
    public static string Refusal(int stored, int configured) =>
        $"The names of these actors are spread over {stored} groups, and the sender has {configured}: set Groups to {stored}. "
        + "It can't change.";

    /// <summary>Whatever computes a slot or lists the groups waits for this first.</summary>
    /// <exception cref="Actors.Clients.RaftClientException">The first group does not answer.</exception>
    public Task RequireAsync(CancellationToken cancellationToken) => IsKnown ? Task.CompletedTask : Learn(cancellationToken);

    /// <summary>Sets the number, unless it is known.</summary>
    public void Assume(int groups) => _known.TrySetResult(groups);

    /// <summary>Whether a group is known to have the number.</summary>
    public bool Agrees(int group) => Volatile.Read(ref _agrees[group]);

    /// <summary>A group has this number; it may be an added one.</summary>
    public void OnStored(int group, int stored)
    {
        Assume(stored == FormerDefault ? FormerDefault : Default);
        if (stored != Value)
            _mismatch.TrySetResult($"Their number of groups is {stored}, not {Value}, and can't change: set Groups to {stored}.");
        else if (group < Value) Volatile.Write(ref _agrees[group], true);
    }
}
