using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Raft.Testing;

/// <summary>Waits for what a test needs. It pauses between two looks, to leave the processors to what it waits for.</summary>
public static class Eventually
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    /// <exception cref="TimeoutException">The condition does not come true.</exception>
    public static Task TrueAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        TrueAsync(() => Task.FromResult(condition()), what);

    /// <exception cref="TimeoutException">The condition does not come true.</exception>
    public static Task TrueAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        GetAsync(condition, isTrue => isTrue, what);

    /// <summary>Returns the first value that meets a condition.</summary>
    /// <exception cref="TimeoutException">None does. The message has the last one.</exception>
    public static async Task<T> GetAsync<T>(
        Func<Task<T>> look, Func<T, bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var since = Stopwatch.StartNew();
        while (true)
        {
            var value = await look();
            if (condition(value)) return value;
            if (since.Elapsed > Patience) throw new TimeoutException($"Waited {Patience} for {what}. The last value: {value}");
            await Task.Delay(Pause);
        }
    }
}
