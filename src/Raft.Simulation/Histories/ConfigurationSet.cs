using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Raft.Simulation.Histories;

/// <summary>
/// The configurations that a search has visited: which operations took effect, and the state after them. A configuration counts
/// as visited, too, if it differs from a visited one only in that it used more operations of unknown outcome, or in that its
/// state is covered by the visited one.
/// </summary>
internal sealed class ConfigurationSet<TState, TInput, TOutput>(SequentialModel<TState, TInput, TOutput> model)
    where TState : notnull
    where TInput : notnull
{
    /// <summary>The newest entry of each chain of configurations that may cover each other.</summary>
    private readonly Dictionary<(int Due, ulong KnownHash, int StateHash), int> _newest = [];
    private readonly List<Entry> _entries = [];
    private readonly List<ulong> _bits = [];

    /// <summary>Clears the set.</summary>
    public void Reset()
    {
        _newest.Clear();
        _entries.Clear();
        _bits.Clear();
    }

    /// <summary>Adds a configuration; returns false if it was visited before.</summary>
    /// <param name="due">The first operation of known outcome that did not take effect; all before it did.</param>
    /// <param name="known">
    /// Which later operations took effect: the words from that of <paramref name="due"/> to the last one that is not 0.
    /// </param>
    /// <param name="unknown">Which operations of unknown outcome took effect.</param>
    /// <param name="state">The state.</param>
    public bool Add(int due, ReadOnlySpan<ulong> known, ReadOnlySpan<ulong> unknown, TState state)
    {
        var chain = (due, XxHash3.HashToUInt64(MemoryMarshal.AsBytes(known)), model.CoverHash(state));
        var newest = _newest.GetValueOrDefault(chain, -1);
        var bits = CollectionsMarshal.AsSpan(_bits);
        for (var i = newest; i >= 0; i = _entries[i].Next)
        {
            var entry = _entries[i];
            if (bits.Slice(entry.Bits, entry.KnownWords).SequenceEqual(known)
                && IsSubset(bits.Slice(entry.Bits + known.Length, unknown.Length), unknown)
                && model.Covers(entry.State, state))
                return false;
        }

        _newest[chain] = _entries.Count;
        _entries.Add(new Entry(state, known.Length, _bits.Count, Next: newest));
        _bits.AddRange(known);
        _bits.AddRange(unknown);
        return true;
    }

    private static bool IsSubset(ReadOnlySpan<ulong> less, ReadOnlySpan<ulong> more)
    {
        for (var i = 0; i < less.Length; i++)
        {
            if ((less[i] & ~more[i]) != 0) return false;
        }

        return true;
    }

    /// <summary>A configuration. The bits of its operations are in the shared list, from <see cref="Bits"/> on.</summary>
    private readonly record struct Entry(TState State, int KnownWords, int Bits, int Next);
}
