using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>A process is wired in one place, and the simulation runs that wiring (docs/design/groups.md).</summary>
public sealed class WiringTests
{
    private static readonly string[] TestsOfPlacement =
    [
        "RaftSettings.get_IsPlacementOn", "RaftConfig.IsPlaced", "RaftGroup.get_IsPlaced", "ServedGroup.get_Gateway",
        "RaftGroups.get_Placement",
    ];

    [Fact]
    public void The_hosting_and_the_router_of_actors_never_test_for_placement() => Assert.Empty(
        UsedBy("Raft.ReplicatedActors").Intersect([.. TestsOfPlacement, "RaftGroups.get_Cataloged", "RaftGroups.get_Catalog"]));

    [Theory]
    [InlineData("RaftGroups")]
    [InlineData("FixedGroups")]
    [InlineData("ReplicatedGroups")]
    [InlineData("GroupStarter")]
    public void The_groups_of_a_process_never_test_for_placement(string name) =>
        Assert.Empty(CallsOf(name).Intersect(TestsOfPlacement));

    [Fact]
    public void A_test_for_placement_is_seen_where_it_is_made() =>
        Assert.Contains("RaftSettings.get_IsPlacementOn", CallsOf("ServiceRuntime"));

    [Fact]
    public void The_program_starts_its_replicas_as_a_service_does()
    {
        var used = UsedBy("raft");

        Assert.Contains("RaftHostingExtensions.WithRaft", used);
        Assert.Empty(used.Intersect(["RaftGroup.Start", "RaftNode..ctor", "RaftNodeSupervisor.Props"]));
    }

    [Fact]
    public void The_simulation_runs_the_runtimes_and_builds_none_of_their_parts()
    {
        string[] parts =
        [
            "ActorHost", "ActorStateMachine", "ActorClient", "Router", "ActorEffects", "SlotMover", "HandoffSender",
            "GroupCountInquiry", "GroupCountPoll", "ReplicaReconciler", "Planner", "ProcessReporter", "SystemGroupRecovery",
        ];
        var used = UsedBy("Raft.Simulation");

        Assert.Superset(new HashSet<string> { "ActorRuntime.StartAsync", "CatalogRuntime.Start" }, used);
        Assert.Empty(used.Intersect(parts.Select(part => $"{part}..ctor")));
    }

    private static IEnumerable<string> CallsOf(string name) => Product.Types.Single(type => type.Name == name).Calls()
        .Select(method => $"{method.DeclaringType.Name}.{method.ShortName()}");

    /// <summary>Returns the members of other assemblies that one uses, as <c>Type.Member</c>.</summary>
    private static HashSet<string> UsedBy(string assembly)
    {
        using var file = new PEReader(File.OpenRead(Assembly.Load(assembly).Location));
        var metadata = file.GetMetadataReader();
        return
        [
            .. from member in metadata.MemberReferences.Select(metadata.GetMemberReference)
               where member.Parent.Kind == HandleKind.TypeReference
               let type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent)
               select $"{metadata.GetString(type.Name)}.{metadata.GetString(member.Name)}",
        ];
    }
}
