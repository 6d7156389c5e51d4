using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;

namespace Raft.Testing;

/// <summary>
/// A real process of a test or a benchmark. Its output is read all the time, because a process stalls when its pipe is full.
/// Disposal kills it.
/// </summary>
public class ChildProcess : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly string _name;
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Channel<string> _unread = Channel.CreateUnbounded<string>();
    private int _openPipes = 2;

    /// <summary>Starts a process.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">Variables that override the inherited ones.</param>
    /// <param name="onLine">Gets each line of standard output and error; null to keep them here instead.</param>
    /// <param name="hasInput">Whether it reads from <see cref="Input"/>.</param>
    public ChildProcess(
        IReadOnlyList<string> command, IEnumerable<KeyValuePair<string, string>>? environment = null,
        Action<string>? onLine = null, bool hasInput = false)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = hasInput,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment ?? []) start.Environment[name] = value;
        (_process, _name) = (Process.Start(start)!, string.Join(' ', command));
        _process.OutputDataReceived += Read;
        _process.ErrorDataReceived += Read;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();

        void Read(object sender, DataReceivedEventArgs read)
        {
            if (read.Data is { } line) (onLine ?? Keep)(line);
            else if (Interlocked.Decrement(ref _openPipes) == 0) _unread.Writer.Complete();
        }
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public StreamWriter Input => _process.StandardInput;

    /// <summary>Everything that the process has printed so far.</summary>
    public string Output => string.Concat(_lines.Select(line => line + Environment.NewLine));

    /// <summary>Runs a command to its end, and returns what it has printed.</summary>
    /// <exception cref="InvalidOperationException">It failed, or did not end in time.</exception>
    public static async Task<string> ExpectAsync(IReadOnlyList<string> command, string input = "")
    {
        await using var child = new ChildProcess(command, hasInput: true);
        await using (child.Input) await child.Input.WriteAsync(input);
        return await child.ExitCodeAsync() is not 0 and var code ? throw child.Failure($"ended with {code}") : child.Output;
    }

    /// <summary>Sends a signal, such as STOP, to a process that must exist.</summary>
    public static Task SendAsync(int process, string signal) => ExpectAsync(["kill", $"-{signal}", $"{process}"]);

    /// <summary>Sends a signal, unless the process has ended.</summary>
    public async Task SendAsync(string signal)
    {
        if (HasExited) return;
        await using var kill = new ChildProcess(["kill", $"-{signal}", $"{Id}"]);
        await kill.ExitCodeAsync();
    }

    /// <summary>Sends a signal that ends the process, such as TERM or INT, and returns the exit code.</summary>
    public async Task<int> SignalAsync(string signal)
    {
        await SendAsync(signal);
        return await ExitCodeAsync();
    }

    /// <summary>Reads on until a line contains a text.</summary>
    /// <returns>The lines that are not empty, including that one.</returns>
    /// <exception cref="InvalidOperationException">The process ended without such a line, or the time is up.</exception>
    public async Task<IReadOnlyList<string>> UntilAsync(string text)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        var read = new List<string>();
        try
        {
            do read.Add(await _unread.Reader.ReadAsync(timeout.Token));
            while (!read[^1].Contains(text, StringComparison.Ordinal));
            return read;
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            throw Failure($"did not print '{text}'");
        }
    }

    /// <summary>Waits without a limit until the process, and all children that share its output, have ended.</summary>
    public Task WaitForExitAsync() => _process.WaitForExitAsync();

    /// <summary>Waits for the same, and returns the exit code.</summary>
    /// <exception cref="InvalidOperationException">The time is up.</exception>
    public async Task<int> ExitCodeAsync(TimeSpan? patience = null)
    {
        var limit = patience ?? Timeout;
        try
        {
            await WaitForExitAsync().WaitAsync(limit);
            return _process.ExitCode;
        }
        catch (TimeoutException)
        {
            throw Failure($"did not end within {limit.TotalSeconds} s");
        }
    }

    /// <summary>Kills the process with SIGKILL, like a crash, and blocks until it has ended.</summary>
    public void Kill(bool withChildren = false)
    {
        _process.Kill(withChildren);
        _process.WaitForExit();
    }

    /// <summary>Kills the process with SIGKILL, like a crash.</summary>
    public Task KillAsync()
    {
        _process.Kill();
        return WaitForExitAsync();
    }

    /// <summary>Like <see cref="DisposeAsync"/>, for a caller that can't await.</summary>
    public void Close()
    {
        Kill();
        _process.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
        GC.SuppressFinalize(this);
    }

    private void Keep(string line)
    {
        _lines.Enqueue(line);
        if (line.Length > 0) _unread.Writer.TryWrite(line);
    }

    private InvalidOperationException Failure(string what) => new($"{_name} {what}:\n{Output}");
}
