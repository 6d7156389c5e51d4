namespace Raft.Actors.Sql;

/// <summary>What a journal says about its disk. The journal sets it; the nodes, their readiness and the doctor read it.</summary>
/// <param name="endsAfterFailedSync">Whether a failed sync ends the process.</param>
internal sealed class JournalHealth(bool endsAfterFailedSync)
{
    private volatile string? _whyReadOnly;
    private volatile bool _isOnReserve;
    private volatile string? _failure;

    /// <summary>Why the disk takes no commands, as a clause; null while it works.</summary>
    public string? WhyReadOnly
    {
        get => _failure is null ? _whyReadOnly : "a sync of its journal has failed";
        set => _whyReadOnly = value;
    }

    /// <summary>Whether the disk is full, and the journal writes to its reserve.</summary>
    public bool IsOnReserve
    {
        get => _failure is null && _isOnReserve;
        set => _isOnReserve = value;
    }

    /// <summary>The failed sync, as a sentence; null if there was none.</summary>
    public string? Failure => _failure;

    /// <summary>
    /// The disk did not take what was to become durable. Nobody knows then what is on the disk: the operating system reports the
    /// failure once and goes on serving the lost pages from memory. So this process must not touch the journal again, not even to
    /// close it: that would sync again, and succeed. The next process reads the disk.
    /// </summary>
    /// <param name="journal">The path of the journal.</param>
    /// <param name="cause">The failure.</param>
    public void OnFailedSync(string journal, Exception cause)
    {
        _failure ??= $"The disk failed to store what was written to {journal}: {cause.Message.TrimEnd('.')}.";
        if (endsAfterFailedSync)
            Environment.FailFast(
                $"{_failure} Exiting, so that a new process finds out what is on the disk. Nothing that may be missing was "
                + "acknowledged. If this happens again, replace the disk.");
    }

    /// <summary>Throws if a sync has failed.</summary>
    /// <exception cref="IOException">One has.</exception>
    public void RequireNoFailedSync()
    {
        if (_failure is { } failure) throw new IOException($"{failure} Restart the process.");
    }
}
