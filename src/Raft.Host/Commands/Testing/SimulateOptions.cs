using System.CommandLine;
using System.Globalization;
using Raft.Actors.Configuration;
using Raft.Host.Commands.Shared;
using Raft.Simulation;
using Raft.Simulation.Catalog;
using Raft.Simulation.Faults;
using Raft.Simulation.Leasing;
using Raft.Simulation.Placing;
using Raft.Simulation.Workloads;

namespace Raft.Host.Commands.Testing;

/// <summary>The options of <c>raft simulate</c>.</summary>
internal sealed class SimulateOptions
{
    private readonly Option<string> _seeds =
        Text("--seeds", "RANGE", "1..1000", "Seeds to run, for example 42 or 1..1000.");

    private readonly Option<string> _nodes =
        Text("--nodes", "N", "5", $"Number of nodes in each cluster. From 1 to {SimulationOptions.MaxNodes}.");

    private readonly Option<string> _groups =
        Text("--groups", "N", "1", $"Number of Raft groups that share the processes. From 1 to {SimulationOptions.MaxGroups}.");

    private readonly Option<string> _bootstrap = Text(
        "--bootstrap", "N", "0", "Number of nodes that bootstrap the cluster, more than half of all nodes; 1 for a cluster "
        + "that grows from one node; 0 for a fixed member list.");

    private readonly Option<string> _duration =
        Text("--duration", "TIME", "60s", "Virtual time during which faults are injected, for example 90s or 5m.");

    private readonly Option<string> _faults = Text(
        "--faults", "LIST", "all", "all, none, or a comma-separated list of network, crash, disk, clock, operator, members and "
        + "rollback. A uniform search has rollback only if it is named.");

    private readonly Option<string> _search = Text(
        "--search", "NAME", SimulatePlan.Uniform, "uniform, with faults at any time; or targeted, which finds bugs sooner: it "
        + "aims faults at changes of roles, members and snapshots, in runs of at most --nodes and --duration.");

    private readonly Option<string> _clients =
        Text("--clients", "N", "5", "Number of clients, each with one request in flight. From 1 to 1000.");

    private readonly Option<string> _workload = Text(
        "--workload", "NAME", SimulatePlan.KeyValue, "What the clients do: key-value; leases, with locks and transactions; "
        + "jobs, where each leader runs work that takes time to end; "
        + "singletons, which hold the lease for Akka.Cluster; "
        + "actors, which send each other messages; "
        + "slots, which move with such actors from one group to all --groups; "
        + "states, with indexes, stored collections and a projection; "
        + "workflows, with undo, signals and children; "
        + "topics, whose subscribers come and go; "
        + "group-count, where processes learn whether their service has one group or four; "
        + "placement, to move replicas; "
        + "backups, which are taken of such actors and restored; catalog, to create and drop groups; "
        + "archive, with automatic backups to a faulty store; "
        + "transactions, which contend for a few actors; "
        + "or everything, which combines slots, placement and backups.");

    private readonly Option<bool> _adversary =
        new("--adversary") { Description = "Sign the log, and let one member forge, equivocate, replay or rewrite." };

    private readonly Option<bool> _stateStores =
        new("--state-stores") { Description = "Keep the state on disk however small it is, and harm those files, too." };

    private readonly Option<bool> _connections =
        new("--connections") { Description = "Send messages as frames through connections, which fill up and break." };

    private readonly Option<bool> _readLeases =
        new("--read-leases") { Description = "Give all or most nodes raft.lease-reads = all." };

    private readonly Option<string?> _folder = new("--out")
    {
        Description = $"Folder for the pages that show failed runs, created on demand. Default: {SimulatePlan.DefaultFolder}.",
        HelpName = "DIR",
    };

    private readonly Option<string> _parallel = Text(
        "--parallel", "N", "0", $"Number of runs at a time. From 1 to {SimulatePlan.MaxParallelism}; 0 uses all cores.");

    /// <summary>Whether the report is printed as JSON.</summary>
    public Option<bool> Json { get; } = new("--json") { Description = "Print the report as one JSON object." };

    /// <summary>Whether the first failure ends the runs.</summary>
    public Option<bool> Stop { get; } =
        new("--stop") { Description = "Stop at the first failure and do not investigate it." };

    /// <summary>Adds all options to a command, in the order of its help text.</summary>
    public void AddTo(Command command)
    {
        Option[] options =
        [
            _seeds, _nodes, _groups, _bootstrap, _duration, _faults, _search, _clients, _workload, _adversary, _stateStores,
            _connections, _readLeases, _folder, _parallel, Json, Stop,
        ];
        foreach (var option in options) command.Add(option);
    }

    /// <summary>Parses the options and checks that pages can be written, before anything is changed.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="standard">The defaults for everything that no option sets.</param>
    /// <exception cref="FormatException">An option is invalid. The message is one line that names it.</exception>
    public SimulatePlan Plan(ParseResult parsed, SimulationOptions standard)
    {
        string Typed(Option<string> option) => parsed.GetRequiredValue(option);
        T Read<T>(Option<string> option, Func<string, T> parse) => Named(option.Name, () => parse(Typed(option)));

        var range = Read(_seeds, text => SeedRange.Parse(text));
        var options = standard with
        {
            HasAdversary = parsed.GetValue(_adversary),
            HasStateStores = parsed.GetValue(_stateStores),
            HasConnections = parsed.GetValue(_connections),
            HasReadLeases = parsed.GetValue(_readLeases),
            Nodes = Read(_nodes, text => Number(text, 1, SimulationOptions.MaxNodes)),
            Groups = Read(_groups, text => Number(text, 1, SimulationOptions.MaxGroups)),
            BootstrapExpect = Read(_bootstrap, text => Number(text, 0, SimulationOptions.MaxNodes)),
            Duration = Read(_duration, Duration),
            Faults = Read(_faults, text => FaultOptions.Parse(text)),
            Search = Read(_search, Search),
            Clients = Read(_clients, text => Number(text, 1, 1000)),
            Workload = Read(_workload, text => WorkloadOf(text, standard)),
        };
        var plain = options with { Duration = standard.Duration, Workload = standard.Workload };
        Named("--bootstrap", () => new Simulator(plain with { HasAdversary = false }));
        Named("--adversary", () => new Simulator(plain));
        Named("--workload", () => new Simulator(plain with { Workload = options.Workload }));
        return new SimulatePlan(
            Named("--duration", () => new Simulator(options)),
            range,
            Read(_parallel, text => Number(text, 0, SimulatePlan.MaxParallelism)),
            parsed.GetValue(_folder) is { } folder
                ? Named("--out", () => Writable(folder))
                : Path.GetFullPath(SimulatePlan.DefaultFolder),
            $"--nodes {options.Nodes}{(options.BootstrapExpect == 0 ? "" : $" --bootstrap {options.BootstrapExpect}")} "
            + $"--duration {Bare(Typed(_duration))} --faults {Bare(Typed(_faults))} --clients {options.Clients}"
            + (Typed(_workload) == SimulatePlan.KeyValue ? "" : $" --workload {Typed(_workload)}")
            + (options.Groups == 1 ? "" : $" --groups {options.Groups}")
            + (Typed(_search) == SimulatePlan.Uniform ? "" : $" --search {Typed(_search)}")
            + (options.HasAdversary ? " --adversary" : "") + (options.HasStateStores ? " --state-stores" : "")
            + (options.HasConnections ? " --connections" : "") + (options.HasReadLeases ? " --read-leases" : ""));
    }

    private static Func<Workload> WorkloadOf(string name, SimulationOptions standard)
    {
        (string Name, Func<Func<Workload>> Get)[] all =
        [
            (SimulatePlan.KeyValue, () => standard.Workload),
            ("jobs", () => () => new JobsWorkload()),
            ("leases", () => LeaseWorkload.Create),
            ("singletons", () => LeaseWorkload.WithSingletons),
            ("actors", () => Accounts.Simulation.ToOptions().Workload),
            ("slots", () => Accounts.Splitting.ToOptions().Workload),
            ("states", () => Shelves.Simulation.ToOptions().Workload),
            ("placement", () => PlacedGroups.Stores),
            ("group-count", () => UnsetGroups.Simulation.ToOptions().Workload),
            ("backups", () => Payments.Simulation.ToOptions().Workload),
            ("archive", () => Payments.Archived.ToOptions().Workload),
            ("transactions", () => Sheets.Simulation.ToOptions().Workload),
            ("workflows", () => Trips.Simulation.ToOptions().Workload),
            ("topics", () => Channels.Simulation.ToOptions().Workload),
            ("catalog", () => CatalogWorkload.Create),
            ("everything", () => Accounts.Everything),
        ];
        return Array.Find(all, one => one.Name == name).Get?.Invoke() ?? throw new FormatException(
            $"'{name}' is not a workload. Use {string.Join(", ", all[..^1].Select(one => one.Name))} or {all[^1].Name}.");
    }

    private static Option<string> Text(string name, string placeholder, string standard, string description) =>
        TextOption.Create(name, description, placeholder, standard);

    private static SearchStrategy Search(string name) => name switch
    {
        SimulatePlan.Uniform => SearchStrategy.Uniform,
        SimulatePlan.Targeted => SearchStrategy.Targeted,
        _ => throw new FormatException($"'{name}' is not a search. Use {SimulatePlan.Uniform} or {SimulatePlan.Targeted}."),
    };

    private static T Named<T>(string option, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            throw new FormatException($"{option}: {e.Message}", e);
        }
    }

    private static int Number(string text, int min, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new FormatException($"'{text}' is not a whole number from {min} to {max}.");

    /// <summary>Parses a duration as in the settings of the nodes.</summary>
    private static TimeSpan Duration(string text) => DurationText.ParseOrNull(text)
        ?? throw new FormatException($"'{text}' is not a duration. Use a value such as 500ms, 60s or 5m.");

    private static string Writable(string folder)
    {
        try
        {
            var path = Path.GetFullPath(folder);
            if (File.Exists(path)) throw new FormatException($"{path} is a file. Name a folder.");
            Directory.CreateDirectory(path);
            var probe = Path.Combine(path, $".raft-{Guid.NewGuid():N}");
            File.WriteAllBytes(probe, []);
            File.Delete(probe);
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"can't write to the folder '{folder}': {e.Message}", e);
        }
    }

    private static string Bare(string text) => text.Replace(" ", "", StringComparison.Ordinal);
}
