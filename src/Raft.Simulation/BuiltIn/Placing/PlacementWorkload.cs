using Raft.Actors.Catalog;
using Raft.Actors.StateMachines;
using Raft.Simulation.Catalog;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Placing;

/// <summary>Operators who drain processes and take that back. The catalogue must keep enough for a group.</summary>
/// <param name="processes">The number of processes.</param>
internal sealed class PlacementWorkload(int processes) : Workload
{
    /// <summary>Until the catalogue checks drains, the operators leave enough processes by themselves.</summary>
    private bool _areDrainsChecked;

    public override IStateMachine CreateStateMachine() => new GroupCatalog();

    /// <summary>Drains are rare, so that most moves end. A command that changes nothing shows that commands are served.</summary>
    public override Request NextRequest(int client, Random random)
    {
        var spare = processes - CatalogGroups.Replicas;
        return random.NextDouble() switch
        {
            < 0.15 when spare > 0 => Command(new PlacementCommand
            {
                Drain = new($"n{1 + random.Next(_areDrainsChecked ? processes : spare)}", random.Next(2) == 0)
                {
                    Needed = CatalogGroups.Replicas,
                },
            }),
            < 0.4 => Command(new PlacementCommand { Forget = "nobody" }),
            _ => new Request(RequestType.Query, CatalogCodec.Json.Write(new CatalogQuery(After: 0)), "list the groups"),
        };
    }

    public override string? Examine(IStateMachine machine)
    {
        if (((GroupCatalog)machine).Table is not { } table) return null;
        _areDrainsChecked |= table.ChecksDrains();
        var drained = table.Processes.Count(process => process.IsDrained);
        return drained > 0 && processes - drained < CatalogGroups.Replicas
            ? $"{drained} of {processes} processes are drained, and a group needs {CatalogGroups.Replicas}"
            : null;
    }

    public override string Describe(ReadOnlyMemory<byte> command) => CatalogCodec.Json.Read<CatalogCommand>(new(command)) switch
    {
        { Placement.Drain: { } drain } => $"{(drain.IsDrained ? "drain" : "undrain")} {drain.Node}",
        { Placement.Place: { Placement.Move: { } move } } => $"move {move.Group} from {move.From} to {move.To}",
        { Placement.Place: { } place } => $"group {place.Created} is on {string.Join(", ", place.Placement.Voters)}",
        { Placement.Process: { } process } => $"{process.Node} is {(process.IsDead ? "dead" : "up")}",
        { Deleted: { } node } => $"{node.Node} has deleted group {node.Created}",
        _ => base.Describe(command),
    };

    private static Request Command(PlacementCommand command) =>
        new(RequestType.Command, CatalogCodec.Json.Write(new CatalogCommand { Placement = command }));
}
