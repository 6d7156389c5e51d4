using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations;

/// <summary>The activations of a leader. An idle one stays for a while, because it has the actor's object and timers.</summary>
/// <param name="scheduler">Where the handlers run.</param>
/// <param name="maxIdle">The number of idle activations.</param>
internal sealed class ActivationTable(HandlerScheduler scheduler, int maxIdle)
{
    /// <summary>The number of actors of a group that can have work at the same time.</summary>
    public const int MaxBusy = 16_384;

    /// <summary>How long an object stays without a command.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, Activation> _all = new(StringComparer.Ordinal);
    private readonly LinkedList<Activation> _idle = new();
    private IDisposable? _timer;

    public IEnumerable<Activation> All => _all.Values;

    public int Busy => _all.Count - _idle.Count;

    /// <summary>Learns the key of each new activation; null for nobody.</summary>
    public Action<string>? OnActivated { get; set; }

    public Activation? Find(string key) => _all.GetValueOrDefault(key);

    /// <summary>Returns the activation of an actor that gets work; null if too many others have some.</summary>
    /// <param name="key">The actor.</param>
    /// <param name="isAwaited">Whether a busy actor waits for the work. Such work has as much room again.</param>
    /// <param name="isBegun">Whether another leader has had room for the work, which must be finished.</param>
    public Activation? Wake(string key, bool isAwaited, bool isBegun = false)
    {
        if (_all.TryGetValue(key, out var activation))
        {
            EndRest(activation);
            return activation;
        }

        if (!isBegun && Busy >= (isAwaited ? 2 * MaxBusy : MaxBusy)) return null;
        OnActivated?.Invoke(key);
        return _all[key] = new Activation(key);
    }

    /// <summary>An activation has nothing to do, and all its decisions are applied.</summary>
    public void Rest(Activation activation)
    {
        if (activation.IdleNode.List is not null) return;
        (activation.IdleSince, activation.Tentative) = (scheduler.Turns.Now, null);
        _idle.AddLast(activation.IdleNode);
        scheduler.Memory.Hold(ref activation.IdleBytes, activation.Instance?.Bytes ?? 0, HeapHolder.IdleActors);
        if (activation is { Instance: null, Timers: null or { Count: 0 } }) Remove(activation);
        else if (_idle.Count > maxIdle) Remove(_idle.First!.Value);
        if (_idle.Count > 0) _timer ??= scheduler.Turns.Schedule(IdleTime, RemoveOld);
    }

    /// <summary>The term ends.</summary>
    public void Clear()
    {
        _timer?.Dispose();
        _timer = null;
        foreach (var activation in _all.Values.ToArray()) Remove(activation);
    }

    public void Remove(Activation activation)
    {
        EndRest(activation);
        scheduler.Memory.Hold(ref activation.Bytes, 0);
        _all.Remove(activation.Key);
        activation.Waiting.End();
        ActivationTimer.StopAll(activation);
        scheduler.End(activation.Instance);
        activation.Instance = null;
    }

    /// <summary>Removes the actors that have been idle for longest, until a share of their bytes is left.</summary>
    public void Shed(double share)
    {
        var excess = _idle.Sum(activation => activation.IdleBytes) * (1 - share);
        for (; excess > 0 && _idle.First?.Value is { } oldest; Remove(oldest)) excess -= oldest.IdleBytes;
    }

    private void EndRest(Activation activation)
    {
        if (activation.IdleNode.List is not null) _idle.Remove(activation.IdleNode);
        scheduler.Memory.Hold(ref activation.IdleBytes, 0, HeapHolder.IdleActors);
    }

    private void RemoveOld()
    {
        var now = scheduler.Turns.Now;
        while (_idle.First?.Value is { } oldest && now - oldest.IdleSince >= IdleTime) Remove(oldest);
        _timer = _idle.First?.Value is { } next ? scheduler.Turns.Schedule(next.IdleSince + IdleTime - now, RemoveOld) : null;
    }
}
