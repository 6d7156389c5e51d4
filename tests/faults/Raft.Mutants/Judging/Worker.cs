using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Raft.Mutants.Compiling;

namespace Raft.Mutants.Judging;

/// <summary>
/// A process that runs one trial after another, so that its code is compiled only once. If a mutant makes it hang or crash, the
/// next trial gets a new process.
/// </summary>
/// <param name="start">A program that answers each line of JSON, a <see cref="Trial"/>, with an <see cref="Outcome"/>.</param>
/// <param name="limit">The longest time for a trial.</param>
internal sealed class Worker(ProcessStartInfo start, TimeSpan limit) : IDisposable
{
    /// <summary>The argument that makes this program a worker.</summary>
    public const string Argument = "--worker";

    private Process? _process;

    /// <summary>The command for the copy of this program that has the mutated libraries.</summary>
    public static ProcessStartInfo Command(string assembly) => new("dotnet", [assembly, Argument])
    {
        Environment =
        {
            ["DOTNET_GCgen0size"] = "0x4000000",
            ["DOTNET_TC_QuickJit"] = "0",
            ["DOTNET_GCHeapHardLimit"] = "0x80000000",
        },
    };

    /// <summary>The worker's side. It ends with its input, even during a trial, so that it never outlives its parent.</summary>
    public static void Serve()
    {
        var trials = new BlockingCollection<Trial>();
        StartThread(trials);
        while (Console.ReadLine() is { } line) trials.Add(JsonSerializer.Deserialize<Trial>(line)!);
    }

    /// <exception cref="TrialException">The trial has no result.</exception>
    public async Task<Outcome> RunAsync(Trial trial)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        _process ??= Process.Start(start)!;
        try
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(trial));
            var answer = await _process.StandardOutput.ReadLineAsync().WaitAsync(limit);
            return JsonSerializer.Deserialize<Outcome>(answer ?? throw new EndOfStreamException())!;
        }
        catch (Exception e) when (e is TimeoutException or IOException or JsonException)
        {
            Dispose();
            throw new TrialException(e is TimeoutException
                ? $"seed {trial.Seed} did not end within {limit.TotalSeconds} s"
                : $"seed {trial.Seed} crashed the process");
        }
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    /// <summary>
    /// The runs of a thread share an ActorSystem, which its first run creates outside of any trial. A violation may leave
    /// anything behind in it, so a new thread takes over.
    /// </summary>
    private static void StartThread(BlockingCollection<Trial> trials) => new Thread(() =>
    {
        Run(new Trial(0, "--nodes 1 --duration 1s --faults none", 1));
        Outcome outcome;
        do
        {
            outcome = Run(trials.Take());
            Console.WriteLine(JsonSerializer.Serialize(outcome));
        }
        while (outcome.Check is null);

        StartThread(trials);
    })
    { IsBackground = true }.Start();

    private static Outcome Run(Trial trial)
    {
        foreach (var library in WorkingCopy.Libraries) Schemata.Activate(Assembly.Load(library), trial.Mutant);
        return trial.Run();
    }
}
