using Raft.Actors.Catalog;
using Raft.Actors.StateMachines;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Catalog;

/// <summary>
/// Operators who list, create and drop the same few groups. Half of the groups begin with one member, as if the system group had
/// had no other then, and the other nodes join them.
/// </summary>
internal sealed class CatalogWorkload : Workload
{
    private const int Names = 4;

    /// <summary>Creates the workload. Runs with it also start the groups.</summary>
    public static Func<Workload> Create { get; } = () => new CatalogWorkload();

    /// <summary>The members of the system group, as <c>n1=host:port</c>; set before the run.</summary>
    public IReadOnlyList<string> Members { get; set; } = [];

    public override IStateMachine CreateStateMachine() => new GroupCatalog();

    /// <summary>Drops are rare, so that most groups live long enough to grow and to lose a disk.</summary>
    public override Request NextRequest(int client, Random random)
    {
        var name = $"g{1 + random.Next(Names)}";
        var members = random.Next(2) == 0 ? Members : [Members[random.Next(Members.Count)]];
        return random.NextDouble() switch
        {
            < 0.06 => Command(new CatalogCommand { Drop = name }),
            < 0.3 => Command(new CatalogCommand { Create = new CreateGroup(name, CatalogGroups.Kind, members, int.MaxValue) }),
            _ => new Request(RequestType.Query, CatalogCodec.Json.Write(new CatalogQuery(After: 0)), "list the groups"),
        };
    }

    public override string Describe(ReadOnlyMemory<byte> command) =>
        CatalogCodec.Json.Read<CatalogCommand>(new(command)) switch
        {
            { Create: { } create } => $"create {create.Name} on {create.Members.Count} nodes",
            { Drop: { } name } => $"drop {name}",
            { Begins: { } node } => $"{node.Node} begins group {node.Created}",
            { Deleted: { } node } => $"{node.Node} has deleted group {node.Created}",
            _ => base.Describe(command),
        };

    private static Request Command(CatalogCommand command) => new(RequestType.Command, CatalogCodec.Json.Write(command));
}
