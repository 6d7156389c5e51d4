using System.Buffers;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Testing;

/// <summary>Replays the histories of an export against a build, one at a time.</summary>
/// <param name="catalog">The build's actors.</param>
/// <param name="services">For the constructors of its workflows.</param>
/// <param name="timeout">The real time that one history may take.</param>
/// <param name="maxSteps">The number of steps of one run.</param>
internal sealed class DryReplay(ActorCatalog catalog, IServiceProvider services, TimeSpan timeout, int maxSteps)
{
    /// <summary>Each method that hangs keeps its thread, and perhaps a processor.</summary>
    private const int MaxHangs = 3;

    private readonly Dictionary<ActorKind, int> _hangs = [];

    /// <exception cref="FormatException">The file is empty, or has a line that is not an exported workflow.</exception>
    public IEnumerable<ReplayProblem> ProblemsIn(string file)
    {
        var (number, isEmpty) = (0L, true);
        using var reader = new StreamReader(file);

        // Another kind of file may have no line ends, and would not fit the memory.
        while (reader.Peek() is >= 0 and var first)
        {
            var place = $"Line {++number} of {file}";
            if (first is not ('{' or '\r' or '\n')) throw Wrong(place, "it is not a JSON object");
            if (reader.ReadLine() is not { Length: > 0 } line) continue;
            isEmpty = false;
            var (kind, id, state, history) = Read(line, place);
            if (state.EndedAt is null && ProblemOf(kind, id, state, history) is { } why)
                yield return new ReplayProblem(kind, id, why, state.Status == WorkflowStatus.Paused);
        }

        if (isEmpty) throw new FormatException($"{file} has no workflows, so replaying it would prove nothing.");
    }

    private static FormatException Wrong(string place, string why, Exception? cause = null) =>
        new($"{place} is not a workflow from raft export: {why}.", cause);

    private (string Kind, string Id, WorkflowState State, History History) Read(string line, string place)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            if (!json.RootElement.TryGetProperty("kind", out var named) || named.GetString() is not { } kind
                || !json.RootElement.TryGetProperty("name", out var name) || name.GetString() is not { } id
                || !json.RootElement.TryGetProperty("state", out var stored))
                throw Wrong(place, "it lacks the field kind, name or state");
            var state = stored.ValueKind == JsonValueKind.Object && catalog.Find(kind)?.IsWorkflow != false
                ? catalog.Codec.Read<WorkflowState>(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(stored.GetRawText())))
                : null;
            if (state is not { History: [{ Kind: EntryKind.Started, Value: not null }, ..] })
                throw Wrong(place, $"the state of this {kind} has no history");
            using var run = LoadedRun.Replay(state, method: null);
            return (kind, id, state, run.History);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException or ArgumentException
            || (e is FormatException && !e.Message.StartsWith(place, StringComparison.Ordinal)))
        {
            throw Wrong(place, e.Message.Split(" LineNumber: ")[0].TrimEnd(' ', '|', '.'), e);
        }
    }

    private string? ProblemOf(string name, string id, WorkflowState state, History history)
    {
        if (catalog.Find(name) is not { } kind)
            return $"This build has no workflow {name}: add its class, or give a renamed one [StoredName(\"{name}\")].";
        if (_hangs.GetValueOrDefault(kind) == MaxHangs)
            return $"It was not replayed, since the method of {name} has hung on {MaxHangs} other histories.";

#pragma warning disable RS0030 // This is no simulated run, and only another thread can be left behind.
        var replay = Task.Factory.StartNew(
            () => LoadedRun.ProblemOf(catalog, kind, id, state, services, maxSteps),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
#pragma warning restore RS0030
        if (Task.WaitAny([replay], timeout) == 0)
            return replay.GetAwaiter().GetResult() ?? history.Unread.Where(signal => signal.Type != StepType.Child)
                .Select(signal => ProblemOf(kind, signal)).FirstOrDefault(why => why is not null);
        _hangs[kind] = _hangs.GetValueOrDefault(kind) + 1;
        return $"The method of {name} has not come to a wait within {Readable.Duration(timeout)}: it must never block.";
    }

    /// <summary>The method reads such a signal only later, so the replay has not tried that.</summary>
    private string? ProblemOf(ActorKind kind, HistoryEntry signal)
    {
        var name = signal.Name!;
        if (SignalClasses.Find(catalog, kind, name) is not { } type)
            return SignalClasses.IsGone(catalog, kind, name) ? SignalClasses.Lacking(name) : null;
        try
        {
            typeof(WorkflowValues).GetMethod(nameof(WorkflowValues.Read))!.MakeGenericMethod(type).Invoke(
                new WorkflowValues(catalog),
                BindingFlags.DoNotWrapExceptions,
                binder: null,
                [signal.Value, $"the unread signal {name}", null],
                culture: null);
            return null;
        }
        catch (ActorDefinitionException e)
        {
            return e.Message;
        }
    }
}
