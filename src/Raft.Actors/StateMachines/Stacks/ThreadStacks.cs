namespace Raft.Actors.Stacks;

/// <summary>
/// Takes the stacks of other threads of this process with the runtime's sample profiler, as <c>dotnet-stack</c> does. It stops
/// the threads only as briefly as a garbage collection does, and needs no debugger or dump.
/// </summary>
internal static class ThreadStacks
{
    private const int MaxFrames = 64;
    private const int MaxThreads = 8;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The profiler slows the process down, so many stuck threads must not start it many times at once.</summary>
    private static readonly SemaphoreSlim OneAtATime = new(1);

    /// <summary>Returns the stacks of the threads that stay within a method of a class. Equal ones appear once.</summary>
    /// <param name="type">The class. Its methods must not be inlined.</param>
    /// <returns>For each thread, a line for each frame, from the innermost one to that of the class.</returns>
    /// <exception cref="IOException">The runtime gives no stacks, as with <c>DOTNET_EnableDiagnostics=0</c>.</exception>
    public static async Task<IReadOnlyList<string>> WithinAsync(Type type)
    {
        await OneAtATime.WaitAsync().ConfigureAwait(false);
        try
        {
            using var timeout = new CancellationTokenSource(Timeout);
            using var recorded = await SampleSession.RecordAsync(timeout.Token).ConfigureAwait(false);
            return Within($"{type.FullName}.", new SampleTrace(recorded));
        }
        catch (Exception e) when (e is not (IOException or OutOfMemoryException))
        {
            // Whoever asks is reporting another failure, and a runtime with a new format must not hide that.
            throw new IOException(e.Message, e);
        }
        finally
        {
            OneAtATime.Release();
        }
    }

    private static string[] Within(string prefix, SampleTrace trace)
    {
        int DepthOf(string[] frames) => Array.FindIndex(frames, frame => frame.StartsWith(prefix, StringComparison.Ordinal));
        return
        [
            .. trace.Threads
                .Where(samples => samples.All(frames => DepthOf(frames) >= 0))
                .Select(samples => samples[^1].Take(Math.Min(DepthOf(samples[^1]) + 1, MaxFrames)))
                .Select(frames => string.Join('\n', frames.Select(frame => $"   at {frame}")))
                .Distinct().Take(MaxThreads),
        ];
    }
}
