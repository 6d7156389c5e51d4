using System.Collections;
using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Raft.Actors.Effects;

/// <summary>
/// Chooses the part of the outbox that a leader has in memory, so that a backlog costs neither memory nor time, and holds up no
/// other effect (docs/design/state-store.md). Each effect is read once, in order. A full lane leaves its later ones in the
/// outbox, and reads them when it has room. Failed effects beyond a limit are set aside, until the outbox is read again. Pure.
/// </summary>
/// <param name="lanes">The effects in memory that have a lane.</param>
/// <param name="retries">Those that have failed.</param>
/// <param name="maxInLane">The number of effects of one lane in memory.</param>
/// <param name="maxPause">The longest pause between two attempts of an effect that is not set aside.</param>
internal sealed class EffectWindow(EffectLanes lanes, EffectRetries retries, int maxInLane, TimeSpan maxPause)
{
    /// <summary>The limit of failed effects, and of those in all lanes, is so many times that of one lane.</summary>
    private const int FullLanes = 16;

    private const long MaxBytes = 32 << 20;

    /// <summary>The size of a Bloom filter. With a million lanes in it, one of a thousand others waits with them.</summary>
    private const int FilterBits = 1 << 25, FilterHashes = 3;

    /// <summary>So long the effects wait for each one that is set aside, which makes their attempts a small load.</summary>
    private static readonly TimeSpan PausePerEffect = TimeSpan.FromMilliseconds(4);

    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    /// <summary>The first and the last effect that a lane has left in the outbox.</summary>
    private readonly Dictionary<string, (EffectPosition From, EffectPosition Last)> _behind = new(StringComparer.Ordinal);

    /// <summary>Those of these lanes that have room.</summary>
    private readonly HashSet<string> _hungry = new(StringComparer.Ordinal);
    private BitArray? _lanesAside;
    private (TimeSpan Since, long Count) _aside;
    private long _passes;
    private bool _hasMore;

    /// <summary>The last effect that was set aside after an attempt.</summary>
    private EffectPosition? _triedTo;

    /// <summary>The first effect that has not been read.</summary>
    public EffectPosition Next { get; private set; }

    /// <summary>The first effect that a lane with room has left in the outbox; null if there is none.</summary>
    public EffectPosition? BacklogFrom => _hungry.Count == 0 ? null : _hungry.Min(lane => _behind[lane].From);

    private int MaxCount => FullLanes * maxInLane;

    /// <summary>Returns whether a read would find effects to take.</summary>
    public bool IsBehind(TimeSpan now) => _hungry.Count > 0 || IsPassDue(now);

    /// <summary>Goes back to the effects that were set aside, if that is due. No read may be under way.</summary>
    public void BeforeRead(TimeSpan now)
    {
        if (IsPassDue(now)) (Next, _lanesAside, _aside, _passes) = (default, null, default, _passes + 1);
    }

    /// <summary>The next effects were read, perhaps from before <see cref="Next"/>.</summary>
    public void OnRead(EffectPosition? from, bool hasMore) => (Next, _hasMore) = (from ?? Next, hasMore);

    /// <summary>Takes the next of those effects, and adds it to its lane if it has one.</summary>
    /// <returns>The effect; null if it stays in the outbox.</returns>
    public Effect? Take(Effect effect, EffectLane? of)
    {
        var position = effect.Position;
        Next = position.Next();
        if (of is not { Name: var lane }) return Marked(effect);
        if (_behind.TryGetValue(lane, out var left))
            _behind[lane] = left with { Last = position > left.Last ? position : left.Last };
        else if (IsAside(lane)) _aside.Count++;
        else if (!HasRoom(lane)) _behind[lane] = (position, position);
        else return Add(effect, of.Value);
        return null;
    }

    /// <summary>Adds the effects of a read from <see cref="BacklogFrom"/> to the lanes that have left them.</summary>
    /// <returns>Those effects.</returns>
    public List<Effect> Refill(EffectPage page, Func<Effect, EffectLane?> laneOf)
    {
        var (added, reading) = (new List<Effect>(), _hungry.Where(lane => _behind[lane].From >= page.From).ToHashSet());
        foreach (var effect in page.Effects)
        {
            if (laneOf(effect) is not { Name: var lane } of || !reading.Contains(lane)) continue;
            var (from, last) = _behind[lane];
            if (effect.Position < from || effect.Position > last) continue;
            if (HasRoom(lane)) added.Add(Add(effect, of));
            else if (reading.Remove(lane) && _hungry.Remove(lane)) _behind[lane] = (effect.Position, last);
        }

        var end = page is { HasMore: true, Effects: [.., var final] } ? final.Position.Next() : EffectPosition.End;
        foreach (var lane in reading.Where(lane => _behind[lane].From < end))
        {
            if (_behind[lane].Last < end) Forget(lane);
            else _behind[lane] = _behind[lane] with { From = end };
        }

        return added;
    }

    /// <summary>An effect has left its lane.</summary>
    public void OnRemoved(string lane)
    {
        if (_behind.ContainsKey(lane) && 2 * lanes.CountOf(lane) <= maxInLane && HasRoom(lane)) _hungry.Add(lane);
    }

    /// <summary>Sets an effect aside that has failed, with its lane, if too many others have.</summary>
    /// <returns>The effects that are no longer in memory; null if it stays.</returns>
    public IReadOnlyList<Guid>? TrySetAside(Effect effect, TimeSpan now)
    {
        if (retries.Contains(effect.Id) || (retries.Count < MaxCount && retries.Bytes < MaxBytes)) return null;
        Effect[] dropped = [effect];
        if (lanes.NameOf(effect.Id) is { } lane)
        {
            if (lanes.TryDrop(lane) is not { } all) return null;
            dropped = all;
            Forget(lane);
            _lanesAside ??= new BitArray(FilterBits);
            for (var hash = 0; hash < FilterHashes; hash++) _lanesAside[BitOf(lane, hash)] = true;
        }

        if (!(_triedTo > dropped[^1].Position)) _triedTo = dropped[^1].Position;
        _aside = (_aside.Count == 0 ? now : _aside.Since, _aside.Count + dropped.Length);
        return [.. dropped.Select(one => one.Id)];
    }

    private bool IsPassDue(TimeSpan now) => _aside.Count > 0 && !_hasMore
        && ((2 * retries.Count < MaxCount && 2 * retries.Bytes < MaxBytes)
            || now - _aside.Since >= new TimeSpan(
                Math.Max(maxPause.Ticks, Math.Min(_aside.Count * PausePerEffect.Ticks, LongestPause.Ticks))));

    private bool HasRoom(string lane) =>
        lanes.CountOf(lane) is var count
            && (count == 0 || (count < maxInLane && lanes.Count < MaxCount && lanes.Bytes < MaxBytes));

    private bool IsAside(string lane) =>
        _lanesAside is { } bits && Enumerable.Range(0, FilterHashes).All(hash => bits[BitOf(lane, hash)]);

    /// <summary>Each pass has other hashes, so that a lane is not mistaken twice.</summary>
    private int BitOf(string lane, int hash) =>
        (int)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(lane.AsSpan()), (_passes * FilterHashes) + hash) % FilterBits);

    private Effect Marked(Effect effect) => effect.Position <= _triedTo ? effect with { IsRepeated = true } : effect;

    private Effect Add(Effect effect, EffectLane of)
    {
        lanes.Add(effect = Marked(effect), of);
        return effect;
    }

    private void Forget(string lane)
    {
        _behind.Remove(lane);
        _hungry.Remove(lane);
    }
}
