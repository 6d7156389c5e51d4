using System.IO.Hashing;
using System.Runtime.InteropServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Compares a replica with its own past, as the members compare each other. A start applies the log since the last snapshot
/// again, and a changed <c>Apply</c> would do so alike on all replicas.
/// </summary>
/// <param name="marker">Keeps the hash of the results beyond the process.</param>
/// <param name="hashes">The replica's hashes.</param>
internal sealed class ReplayCheck(ApplyMarker marker, ReplicaHashes hashes)
{
    private AppliedResults? _former = marker.Results;

    /// <summary>Whether the replica has yet to get as far as it was before its start.</summary>
    public bool IsPending => _former is not null;

    /// <summary>An entry is applied.</summary>
    /// <exception cref="InvalidOperationException">The commands up to it have given other results than before.</exception>
    public void OnApplied(LogEntry entry)
    {
        // The time ends the wait for an entry of a log that has been replaced by a shorter one.
        if (_former is not { } former || (entry.Index < former.Index && entry.Time.Ticks <= former.Ticks)) return;
        hashes.OnApplied(entry.Index);
        if (ResultsAt(entry) is { } now && now != former && now with { Hash = former.Hash } == former)
            throw new InvalidOperationException(
                $"the commands up to entry {entry.Index} have given other results than before this start. If Apply has changed, "
                + "give old commands their former meaning, and add a command for the new one. To accept the new results, raise "
                + "raft.comparison-version (docs/operate/state-machine.md)");
        _former = null;
    }

    /// <summary>The hashes include a batch that ends with this entry, and no client has its results yet.</summary>
    public void OnBatchApplied(LogEntry last)
    {
        if (!IsPending && ResultsAt(last) is { } results) marker.Results = results;
    }

    private AppliedResults? ResultsAt(LogEntry entry)
    {
        if (hashes.At(entry.Index) is not { Version: not 0 } own) return null;
        ReadOnlySpan<long> basis = [own.Version, own.Origin.Value, (long)own.Skips];
        return new AppliedResults(entry.Index, entry.Time.Ticks, XxHash3.HashToUInt64(MemoryMarshal.AsBytes(basis)), own.Results);
    }
}
