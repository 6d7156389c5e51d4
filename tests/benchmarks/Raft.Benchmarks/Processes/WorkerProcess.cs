using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;

namespace Raft.Benchmarks.Processes;

/// <summary>A process of the benchmark's own program that runs a <see cref="Worker"/>. Disposal kills it.</summary>
internal sealed class WorkerProcess : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly Process _process;
    private readonly Channel<string> _answers = Channel.CreateUnbounded<string>();

    /// <summary>Reads the output all the time, because a process stalls when its log has filled the pipe.</summary>
    private WorkerProcess(ProcessStartInfo start)
    {
        (start.RedirectStandardInput, start.RedirectStandardOutput) = (true, true);
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, output) => OnLine(output.Data);
        _process.BeginOutputReadLine();
    }

    /// <summary>The process id.</summary>
    public int Id => _process.Id;

    /// <summary>The resident memory of the process in bytes.</summary>
    public long Memory
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>Starts a process with the settings of the runtime that a service has.</summary>
    /// <param name="program">What <see cref="Build.Benchmark"/> returned.</param>
    /// <param name="args">The command and its arguments.</param>
    public static WorkerProcess AsService(string program, params string[] args)
    {
        var start = new ProcessStartInfo("dotnet", [program, .. args]);

        // The projects in tests turn it off.
        start.Environment.TryAdd("DOTNET_TieredPGO", "1");
        return new WorkerProcess(start);
    }

    /// <summary>Starts a process with the libraries of a build, and the settings of the runtime that its raft has.</summary>
    /// <param name="build">The build.</param>
    /// <param name="data">The folder of the cluster.</param>
    /// <param name="args">The command and its arguments.</param>
    public static WorkerProcess AsRaft(Build build, string data, params string[] args) =>
        new(new ProcessStartInfo("dotnet", ["exec", "--runtimeconfig", build.RuntimeConfig, build.Benchmark(data), .. args]));

    /// <summary>Gives an order and waits for the answer. The process obeys as soon as it has started.</summary>
    /// <exception cref="InvalidOperationException">The process could not obey, or has ended.</exception>
    /// <exception cref="TimeoutException">It does not answer.</exception>
    public async Task<long[]> AskAsync(string order, IEnumerable<int> numbers, CancellationToken cancellationToken)
    {
        var line = string.Join(' ', [order, .. numbers.Select(n => n.ToString(CultureInfo.InvariantCulture))]);
        await _process.StandardInput.WriteLineAsync(line.AsMemory(), cancellationToken);
        await _process.StandardInput.FlushAsync(cancellationToken);
        if (!await _answers.Reader.WaitToReadAsync(cancellationToken).AsTask().WaitAsync(Patience, cancellationToken))
            throw new InvalidOperationException($"A process has ended before it obeyed '{order}'; its last lines are above.");
        var answer = await _answers.Reader.ReadAsync(cancellationToken);
        if (answer.StartsWith(Worker.Failed, StringComparison.Ordinal))
            throw new InvalidOperationException($"A process did not obey '{order}': {answer[Worker.Failed.Length..]}");
        var words = answer[Worker.Done.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return [.. words.Select(word => long.Parse(word, CultureInfo.InvariantCulture))];
    }

    /// <summary>Kills the process with SIGKILL, like a crash, and returns when it has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void OnLine(string? line)
    {
        if (line is null) _answers.Writer.TryComplete();
        else if (line.StartsWith(Worker.Done, StringComparison.Ordinal)) _answers.Writer.TryWrite(line);
        else if (line.StartsWith(Worker.Failed, StringComparison.Ordinal)) _answers.Writer.TryWrite(line);
        else Console.Error.WriteLine(line);
    }
}
