namespace Raft.Host.Hooks;

/// <summary>Reads the standard output or error of a script.</summary>
internal static class HookPipe
{
    private const int BufferChars = 4096;

    /// <summary>As much as a pipe holds, so that a program that the script left behind can't keep the reader busy.</summary>
    private const int LastReads = 16;

    /// <summary>Reads until the pipe is closed or nobody waits for more.</summary>
    /// <param name="pipe">The pipe.</param>
    /// <param name="output">Receives the text.</param>
    /// <param name="over">Ends the waiting. What the pipe holds by then is still read: a busy machine may be late.</param>
    public static async Task ReadAsync(StreamReader pipe, HookOutput output, CancellationToken over)
    {
        var buffer = new char[BufferChars];
        while (await TakeAsync(pipe.ReadAsync(buffer, over), buffer, output).ConfigureAwait(false))
        {
        }

        for (var i = 0; i < LastReads && over.IsCancellationRequested; i++)
        {
            using var empty = new CancellationTokenSource();
            var read = pipe.ReadAsync(buffer, empty.Token);
            if (!read.IsCompleted) await empty.CancelAsync().ConfigureAwait(false);
            if (!await TakeAsync(read, buffer, output).ConfigureAwait(false)) return;
        }
    }

    /// <returns>Whether there was text.</returns>
    private static async Task<bool> TakeAsync(ValueTask<int> read, char[] buffer, HookOutput output)
    {
        try
        {
            var count = await read.ConfigureAwait(false);
            lock (output) output.Take(buffer.AsSpan(0, count));
            return count > 0;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or ObjectDisposedException)
        {
            return false;
        }
    }
}
