using System.IO.Hashing;

namespace Raft.Actors.Effects;

/// <summary>The effects whose delivery has failed: when each is tried again, and how long it may take then. Pure.</summary>
/// <param name="firstPause">The pause after the first failure.</param>
/// <param name="maxPause">The limit up to which the pause doubles.</param>
/// <param name="firstTimeout">How long a delivery may take until one has taken too long.</param>
internal sealed class EffectRetries(TimeSpan firstPause, TimeSpan maxPause, TimeSpan firstTimeout)
{
    private const int MaxTimeoutDoublings = 8;

    private readonly Dictionary<Guid, Retry> _failed = [];
    private readonly SortedSet<(TimeSpan At, Guid Id)> _waiting = [];

    /// <summary>The effects, also those that are being tried again.</summary>
    public IEnumerable<FailedEffect> All => _failed.Values.Select(retry => retry.Failure);

    /// <summary>When the next pause ends; null if no effect waits.</summary>
    public TimeSpan? NextAt => _waiting.Count > 0 ? _waiting.Min.At : null;

    public int Count => _failed.Count;

    /// <summary>The size of their payloads.</summary>
    public long Bytes { get; private set; }

    public bool Contains(Guid id) => _failed.ContainsKey(id);

    /// <summary>Returns the effects whose pause has ended, first the one that has waited longest.</summary>
    public IReadOnlyList<Guid> Due(TimeSpan now, int max) =>
        [.. _waiting.TakeWhile(retry => retry.At <= now).Take(max).Select(retry => retry.Id)];

    /// <summary>A delivery begins.</summary>
    /// <returns>How long it may take.</returns>
    public TimeSpan Begin(Guid id)
    {
        if (!_failed.TryGetValue(id, out var retry)) return firstTimeout;
        _waiting.Remove((retry.At, id));
        return firstTimeout * (1 << Math.Min(retry.Timeouts, MaxTimeoutDoublings));
    }

    /// <summary>A delivery has failed.</summary>
    public FailedEffect OnFailed(Effect effect, string reason, bool isTimeout, TimeSpan now)
    {
        var before = _failed.GetValueOrDefault(effect.Id);
        var doubled = before is null ? firstPause : 2 * before.Pause;
        var pause = TimeSpan.FromTicks(Math.Max(firstPause.Ticks, Math.Min(doubled.Ticks, maxPause.Ticks)));
        var failure = new FailedEffect(effect, (before?.Failure.Attempts ?? 0) + 1, reason);
        var at = now + (before is null || _failed.Count == 1 ? pause : Spread(pause, effect.Id));
        _failed[effect.Id] = new Retry(failure, (before?.Timeouts ?? 0) + (isTimeout ? 1 : 0), pause, at);
        _waiting.Add((at, effect.Id));
        if (before is null) Bytes += effect.Payload.Length;
        return failure;
    }

    /// <summary>Forgets an effect that was delivered, withdrawn or dropped.</summary>
    public void Remove(Guid id)
    {
        if (!_failed.Remove(id, out var retry)) return;
        _waiting.Remove((retry.At, id));
        Bytes -= retry.Failure.Effect.Payload.Length;
    }

    public void Clear()
    {
        Bytes = 0;
        _failed.Clear();
        _waiting.Clear();
    }

    /// <summary>
    /// Shortens a pause by up to half. Effects that a busy receiver has refused together would otherwise return together, and be
    /// refused again. The id is the only source of chance that repeats in a simulation.
    /// </summary>
    private static TimeSpan Spread(TimeSpan pause, Guid id) =>
        pause * (1 - (0.5 * XxHash32.HashToUInt32(id.ToByteArray()) / uint.MaxValue));

    private sealed record Retry(FailedEffect Failure, int Timeouts, TimeSpan Pause, TimeSpan At);
}
