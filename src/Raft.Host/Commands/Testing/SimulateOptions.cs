using System.CommandLine;
using Raft.Simulation;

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
        + "singletons, which hold the lease for Akka.Cluster; "
        + "actors, which send each other messages; "
        + "slots, which move with such actors from one group to all --groups; "
        + "group-count, where processes learn whether their service has one group or four; "
        + "placement, to move replicas; "
        + "backups, which are taken of such actors and restored; catalog, to create and drop groups; "
        + "or everything, which combines slots, placement and backups.");

    private readonly Option<bool> _adversary =
        new("--adversary") { Description = "Sign the log, and let one member forge, equivocate, replay or rewrite." };

    private readonly Option<bool> _stateStores =
        new("--state-stores") { Description = "Keep the state on disk however small it is, and harm those files, too." };

    private readonly Option<bool> _connections =
        new("--connections") { Description = "Send messages as frames through connections, which fill up and break." };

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
            _connections, _folder, _parallel, Json, Stop,
        ];
        foreach (var option in options) command.Add(option);
    }

    /// <summary>Returns what the command line asks for.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="standard">The defaults for everything that no option sets.</param>
    /// <exception cref="FormatException">An option is invalid; the message explains it.</exception>
    public SimulatePlan Plan(ParseResult parsed, SimulationOptions standard) => SimulatePlan.Read(
        parsed.GetRequiredValue(_seeds),
        parsed.GetRequiredValue(_nodes),
        parsed.GetRequiredValue(_groups),
        parsed.GetRequiredValue(_bootstrap),
        parsed.GetRequiredValue(_duration),
        parsed.GetRequiredValue(_faults),
        parsed.GetRequiredValue(_search),
        parsed.GetRequiredValue(_clients),
        parsed.GetRequiredValue(_workload),
        parsed.GetValue(_folder),
        parsed.GetRequiredValue(_parallel),
        standard with
        {
            HasAdversary = parsed.GetValue(_adversary),
            HasStateStores = parsed.GetValue(_stateStores),
            HasConnections = parsed.GetValue(_connections),
        });

    private static Option<string> Text(string name, string placeholder, string standard, string description) => new(name)
    {
        Description = description,
        HelpName = placeholder,
        DefaultValueFactory = _ => standard,
    };
}
