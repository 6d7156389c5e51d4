using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;

namespace Raft.Benchmarks.Processes;

/// <summary>A process of the benchmark's own program that runs a <see cref="Worker"/>. Disposal kills it.</summary>
internal sealed class WorkerProcess : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly ChildProcess _process;
    private readonly Channel<string> _answers = Channel.CreateUnbounded<string>();

    private WorkerProcess(string[] args, params KeyValuePair<string, string>[] environment)
        : this(launcher: [], args, environment)
    {
    }

    private WorkerProcess(string[] launcher, string[] args, KeyValuePair<string, string>[] environment)
    {
        _process = new ChildProcess([.. launcher, "dotnet", .. args], environment, OnLine, hasInput: true);
        _ = _process.WaitForExitAsync().ContinueWith(_ => _answers.Writer.TryComplete(), TaskScheduler.Default);
    }

    /// <summary>The process id.</summary>
    public int Id => _process.Id;

    /// <summary>The resident memory of the process in bytes.</summary>
    public long Memory
    {
        get
        {
            using var process = Process.GetProcessById(Id);
            return process.WorkingSet64;
        }
    }

    /// <summary>Starts a process with the settings of the runtime that a service has.</summary>
    /// <param name="program">What <see cref="Build.Benchmark"/> returned.</param>
    /// <param name="args">The command and its arguments.</param>
    public static WorkerProcess AsService(string program, params string[] args)
    {
        // The projects in tests turn it off.
        const string Pgo = "DOTNET_TieredPGO";
        return new WorkerProcess([program, .. args], [new(Pgo, Environment.GetEnvironmentVariable(Pgo) ?? "1")]);
    }

    /// <summary>Starts a process with the settings of the runtime that a new web project has.</summary>
    /// <param name="limit">The limit on its memory; null for none.</param>
    /// <param name="args">The command and its arguments.</param>
    public static WorkerProcess AsWebProject(MemoryLimit? limit, params string[] args) =>
        AsWebProject(Build.Own.Benchmark(data: ""), limit, args);

    /// <summary>The same with what <see cref="Build.Benchmark"/> returned.</summary>
    public static WorkerProcess AsWebProject(string program, MemoryLimit? limit, params string[] args)
    {
        var settings = Path.Combine(AppContext.BaseDirectory, "Processes", "web.runtimeconfig.json");
        return new(limit?.Launcher ?? [], ["exec", "--runtimeconfig", settings, program, .. args], []);
    }

    /// <summary>Starts a process with the libraries of a build, and the settings of the runtime that its raft has.</summary>
    /// <param name="build">The build.</param>
    /// <param name="data">The folder of the cluster.</param>
    /// <param name="args">The command and its arguments.</param>
    public static WorkerProcess AsRaft(Build build, string data, params string[] args) =>
        new(["exec", "--runtimeconfig", build.RuntimeConfig, build.Benchmark(data), .. args]);

    /// <summary>Starts a process with the settings of the runtime that raft has, within a limit on its memory.</summary>
    public static WorkerProcess Within(MemoryLimit limit, params string[] args) =>
        Within(limit, Build.Own, data: "", args);

    /// <summary>The same with the libraries of a build, which are put together in a folder.</summary>
    public static WorkerProcess Within(MemoryLimit limit, Build build, string data, string[] args) =>
        new(limit.Launcher, ["exec", "--runtimeconfig", build.RuntimeConfig, build.Benchmark(data), .. args], []);

    /// <summary>Returns a number of the process from a file in <c>/proc</c>, such as <c>VmHWM</c> in <c>status</c>.</summary>
    public long Read(string file, string name) => long.Parse(
        File.ReadLines($"/proc/{Id}/{file}").First(line => line.StartsWith($"{name}:", StringComparison.Ordinal))
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);

    /// <summary>Gives an order and waits for the answer. The process obeys as soon as it has started.</summary>
    /// <exception cref="InvalidOperationException">The process could not obey, or has ended.</exception>
    /// <exception cref="TimeoutException">It does not answer.</exception>
    public async Task<long[]> AskAsync(string order, IEnumerable<int> numbers, CancellationToken cancellationToken)
    {
        var line = string.Join(' ', [order, .. numbers.Select(n => n.ToString(CultureInfo.InvariantCulture))]);
        await _process.Input.WriteLineAsync(line.AsMemory(), cancellationToken);
        await _process.Input.FlushAsync(cancellationToken);
        if (!await _answers.Reader.WaitToReadAsync(cancellationToken).AsTask().WaitAsync(Patience, cancellationToken))
            throw new InvalidOperationException($"A process has ended before it obeyed '{order}'; its last lines are above.");
        var answer = await _answers.Reader.ReadAsync(cancellationToken);
        if (answer.StartsWith(Worker.Failed, StringComparison.Ordinal))
            throw new InvalidOperationException($"A process did not obey '{order}': {answer[Worker.Failed.Length..]}");
        var words = answer[Worker.Done.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return [.. words.Select(word => long.Parse(word, CultureInfo.InvariantCulture))];
    }

    /// <summary>Kills the process with SIGKILL, like a crash, and returns when it has ended.</summary>
    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private void OnLine(string line)
    {
        if (line.StartsWith(Worker.Done, StringComparison.Ordinal)) _answers.Writer.TryWrite(line);
        else if (line.StartsWith(Worker.Failed, StringComparison.Ordinal)) _answers.Writer.TryWrite(line);
        else Console.Error.WriteLine(line);
    }
}
