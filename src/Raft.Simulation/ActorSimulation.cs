using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation.Faults;
using Raft.Simulation.Handlers;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Testing;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>A simulation of replicated actors: see <see cref="Simulate.Actors"/>.</summary>
public sealed class ActorSimulation
{
    private readonly ActorCatalogs _catalogs;
    private readonly Func<ActorProgram, ActorWorkload> _workload;
    private readonly Dictionary<(Type Workflow, string Step), Func<string, string, object?>> _fakes = [];
    private Func<WorkflowSettings, WorkflowSettings> _workflows = settings => settings;
    private Func<Random, ActorCall>? _next;
    private Func<ActorStates, string?> _always = _ => null;
    private Func<ActorStates, string?> _atTheEnd = _ => null;
    private Action<IServiceCollection> _services = _ => { };
    private SimulationOptions _options;
    private SeedRange? _failovers;

    internal ActorSimulation(ReplicatedActorsOptions actors, Func<ActorProgram, ActorWorkload> workload)
    {
        (_catalogs, _workload) = (new ActorCatalogs(actors), workload);
        _options = new SimulationOptions
        {
            Faults = FaultOptions.All,
            Duration = TimeSpan.FromSeconds(20),
            Groups = Math.Min(actors.Groups, SimulationOptions.MaxGroups),
        };
    }

    /// <summary>Sets the messages that clients send.</summary>
    /// <param name="next">Returns the next one. The random numbers are the only source of randomness.</param>
    public ActorSimulation Calls(Func<Random, ActorCall> next)
    {
        _next = next;
        return this;
    }

    /// <summary>
    /// Adds services for the constructors of actors, usually fakes. Each simulated process has its own, and starts with a
    /// <see cref="TimeProvider"/> in virtual time, an <see cref="IActorClient"/> and silent loggers.
    /// </summary>
    /// <param name="add">Adds them. It is called for each start of a process, from several threads.</param>
    public ActorSimulation Services(Action<IServiceCollection> add)
    {
        _services += add;
        return this;
    }

    /// <summary>
    /// Runs a function in place of each attempt of a workflow's step. <see cref="Test"/> and <see cref="Run"/> fail if no
    /// step has used it. A later fake of the same step replaces it.
    /// </summary>
    /// <example>
    /// <code>
    /// .FakeStep&lt;Checkout&gt;("charge", (id, key) =&gt; throw new ActorRefusedException("The card was declined."))
    /// </code>
    /// </example>
    /// <typeparam name="TWorkflow">The class, whose constructor still gets its services.</typeparam>
    /// <param name="name">The name of the step.</param>
    /// <param name="fake">
    /// Gets the workflow's id and the step's key, and returns a result of the step's type; null if it has none. It throws
    /// <see cref="ActorRefusedException"/> for a refusal, and anything else for a failure, which is retried.
    /// </param>
    /// <exception cref="ArgumentException">The class was not added.</exception>
    public ActorSimulation FakeStep<TWorkflow>(string name, Func<string, string, object?> fake)
        where TWorkflow : Workflow
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(fake);
        if (_catalogs.For(groups: 1).Kinds.All(kind => kind.Actor != typeof(TWorkflow)))
            throw new ArgumentException($"Add {typeof(TWorkflow).Name} in Simulate.Actors before you fake its steps.");
        _fakes[(typeof(TWorkflow), name)] = fake;
        return this;
    }

    /// <summary>Sets what must hold after each command, on each node, for the actors in the group of the command.</summary>
    /// <param name="problem">Returns what is wrong, as a clause; null if nothing is.</param>
    public ActorSimulation Always(Func<ActorStates, string?> problem)
    {
        _always = problem;
        return this;
    }

    /// <summary>Sets what must hold for all actors at the end, when all messages without a delay have arrived.</summary>
    /// <param name="problem">Returns what is wrong, as a clause; null if nothing is.</param>
    public ActorSimulation AtTheEnd(Func<ActorStates, string?> problem)
    {
        _atTheEnd = problem;
        return this;
    }

    /// <summary>
    /// Changes the options, such as the number of nodes and the faults. Without it: five nodes, 20 s, all faults, and as many
    /// groups as the actors have, up to <see cref="SimulationOptions.MaxGroups"/>.
    /// </summary>
    /// <param name="change">Returns the changed options. Their workload has no effect.</param>
    public ActorSimulation With(Func<SimulationOptions, SimulationOptions> change)
    {
        _options = change(_options);
        return this;
    }

    /// <summary>
    /// Makes <see cref="Test"/> run again for each seed, on three nodes whose leaders are killed in the middle of its calls. All
    /// calls still succeed, but take longer, and handlers run again. Timers and <c>[NotStored]</c> fields end with their leader,
    /// and a reminder with a delay comes later by the length of each outage.
    /// </summary>
    /// <param name="seeds">The seeds.</param>
    /// <exception cref="ArgumentException">The range is empty.</exception>
    public ActorSimulation WithFailovers(SeedRange seeds)
    {
        if (seeds.Count < 1) throw new ArgumentException($"The range {seeds} ends before it begins.", nameof(seeds));
        _failovers = seeds;
        return this;
    }

    /// <summary>
    /// Runs a test on a simulated node, in virtual time and on the calling thread. Messages and states are serialized and stored
    /// as in a service, a handler that has awaited a command runs a second time, as after a failover, and a workflow is replayed
    /// from its history for each of its commands. It throws what the test throws.
    /// </summary>
    /// <example>
    /// <code>
    /// Simulate.Actors(actors =&gt; actors.Add&lt;Cart&gt;()).Test(async test =&gt;
    /// {
    ///     var cart = test.Actors.Get&lt;ICart&gt;("ann");
    ///     await cart.Add("apples");
    ///     await test.AdvanceAsync(TimeSpan.FromDays(1));
    ///     Assert.Empty(await cart.Items());
    /// });
    /// </code>
    /// </example>
    /// <param name="test">The test.</param>
    /// <exception cref="ScenarioException">
    /// It has failed only under failovers, or after an exception of a handler; a second run differs; a fake was not
    /// used; or a check of the simulation has failed.
    /// </exception>
    public void Test(Func<ActorTest, Task> test)
    {
        ArgumentNullException.ThrowIfNull(test);
        var fakes = new StepFakes(_fakes);
        var program = ProgramOf(next: null!, fakes, settings => settings with { Evicts = true });
        TestOnce(program, test, seed: null, groups: 1);
        for (var seed = _failovers?.First ?? 1; seed <= _failovers?.Last; seed++)
            TestOnce(program, test, seed, _options.Groups);
        if (fakes.Unused.ToArray() is [_, ..] unused) throw new ScenarioException(string.Join(" ", unused));
    }

    /// <summary>
    /// Replays exported workflows against this build, which runs no step and calls no actor. Add all actors that they call, and
    /// the <see cref="Services"/> of their constructors.
    /// </summary>
    /// <param name="files">Files from <c>raft export</c>, or with the lines of <c>ActorInspector.States.ExportAsync</c>.</param>
    /// <returns>The workflows that this build can't continue; none if all is well.</returns>
    /// <exception cref="ArgumentException">No file is given.</exception>
    /// <exception cref="IOException">A file can't be read.</exception>
    /// <exception cref="FormatException">A file is empty, or has a line that is not an exported workflow.</exception>
    public IReadOnlyList<ReplayProblem> Replay(params IEnumerable<string> files)
    {
        string[] all = [.. files];
        if (all.Length == 0) throw new ArgumentException("Name at least one file from raft export.", nameof(files));

        // This run never begins: it only has the services, with a clock and a client.
        using var run = new TestRun(ProgramOf(next: null!, new StepFakes(_fakes), settings => settings), seed: null, groups: 1);
        var replay = new DryReplay(
            _catalogs.For(groups: 1), run.Services, _catalogs.Options.HandlerTimeout, _workflows(new()).MaxSteps);
        return [.. all.SelectMany(replay.ProblemsIn)];
    }

    /// <summary>Runs the seeds, on all cores.</summary>
    /// <param name="seeds">The seeds.</param>
    /// <returns>A sentence for each seed that failed, and for each fake that no seed has used; none if all is well.</returns>
    /// <exception cref="InvalidOperationException"><see cref="Calls"/> was not called.</exception>
    public IReadOnlyList<string> Run(SeedRange seeds)
    {
        var fakes = new StepFakes(_fakes);
        var failures = new Simulator(OptionsOf(fakes)).Run(seeds).Failures;
        return [.. failures.Select(run => $"Seed {run.Seed}: {run.Violation}"), .. fakes.Unused];
    }

    /// <summary>The options for a <see cref="Simulator"/>, which gives more than a sentence for each failure.</summary>
    /// <exception cref="InvalidOperationException"><see cref="Calls"/> was not called.</exception>
    public SimulationOptions ToOptions() => OptionsOf(new StepFakes(_fakes));

    /// <summary>Changes how workflows run, after the defaults of <see cref="Test"/>.</summary>
    internal ActorSimulation WithWorkflows(Func<WorkflowSettings, WorkflowSettings> change)
    {
        _workflows = change;
        return this;
    }

    private ActorProgram ProgramOf(Func<Random, ActorCall> next, StepFakes fakes, Func<WorkflowSettings, WorkflowSettings> own) =>
        new(_catalogs, _services, next, _always, _atTheEnd)
        {
            Workflows = settings => _workflows(own(settings with { Fakes = fakes.Find })),
        };

    private SimulationOptions OptionsOf(StepFakes fakes)
    {
        var next = _next ?? throw new InvalidOperationException("Specify what the clients send: Calls(…).");
        var program = ProgramOf(next, fakes, settings => settings);
        return _options with { Workload = () => _workload(program) };
    }

    /// <summary>Runs a test once, and adds to its failure what only the simulation knows.</summary>
    /// <inheritdoc cref="TestRun(ActorProgram, long?, int)"/>
    private static void TestOnce(ActorProgram program, Func<ActorTest, Task> test, long? seed, int groups)
    {
        // With the context of a test framework, the test would continue in the thread pool.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        using var run = new TestRun(program, seed, groups);
        try
        {
            run.Run(test);
        }
        catch (Exception e) when (seed is not null || run.Failures.Count > 0 || e is ViolationException)
        {
            var where = seed is null ? "" : $"With the failovers of seed {seed}: ";
            var handler = run.Failures switch
            {
                [ActorFailedException { StackTrace: null } pause, ..] =>
                    e.Message.Contains(pause.Message, StringComparison.Ordinal) ? "" : $"{Environment.NewLine}{pause.Message}",
                [var first, ..] => $"{Environment.NewLine}A handler has failed before: {first}",
                _ => "",
            };
            throw new ScenarioException($"{where}{(e as ViolationException)?.Violation.ToString() ?? e.Message}{handler}", e);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
