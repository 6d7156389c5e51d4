namespace Raft.Actors.Sessions;

/// <summary>
/// Counts the idempotency keys that are too young to make room for others, in steps of log time. It is not part of the state.
/// One thread adds keys; another that reads meanwhile may be off by a step.
/// </summary>
internal sealed class RetainedKeys(TimeSpan retention)
{
    private const int Steps = 32;

    private readonly long _stepTicks = (retention.Ticks / Steps) + 1;
    private (long Step, int Count)[]? _counts;

    public TimeSpan Retention => retention;

    public void Add(TimeSpan usedAt)
    {
        var step = usedAt.Ticks / _stepTicks;
        ref var slot = ref (_counts ??= new (long, int)[Steps + 1])[(ulong)step % (Steps + 1)];
        slot = (step, slot.Step == step ? slot.Count + 1 : 1);
    }

    public int CountAt(TimeSpan now) =>
        _counts?.Sum(slot => ((slot.Step + 1) * _stepTicks) - 1 > (now - retention).Ticks ? slot.Count : 0) ?? 0;
}
