using Raft.Architecture.Tests.Specimens.Lower;
using Xunit;

namespace Raft.Architecture.Tests.Folders;

/// <summary>A table sees what it should, or the tests of the folders would hold for the wrong reason.</summary>
public sealed class ArrowsTests
{
    private static readonly string[] Found =
    [
        .. Arrows.Of("tests/repo/Raft.Architecture.Tests/Specimens", [("Lower", []), ("Upper", ["Lower"])])
            .Violations(Product.Load(typeof(ArrowsTests).Assembly)),
    ];

    [Theory]
    [InlineData(nameof(InAField))]
    [InlineData(nameof(AsABase))]
    [InlineData(nameof(InACall))]
    [InlineData(nameof(InALambda))]
    [InlineData(nameof(InAnIterator))]
    [InlineData(nameof(InAPattern))]
#if DEBUG // ArchUnitNET does not see into the async methods of an optimised assembly.
    [InlineData(nameof(InAnAsyncMethod))]
#endif
    public void A_forbidden_arrow_is_seen_however_it_is_written(string specimen) =>
        Assert.Contains($"{typeof(InACall).Namespace}.{specimen} uses Above: Lower must not use Upper.", Found);

    [Fact]
    public void An_arrow_of_the_table_is_not_reported() =>
        Assert.DoesNotContain(Found, violation => violation.Contains("Upper must not", StringComparison.Ordinal));

    [Theory]
    [InlineData("Protocol", "Events")]
    [InlineData("Events", "Log")]
    [InlineData("Log", "Quorums")]
    [InlineData("Replication", "Log")]
    [InlineData("Membership", "Configuration")]
    [InlineData("Configuration", "Nodes")]
    [InlineData("StateMachines", "Nodes")]
    [InlineData("StateMachines", "Configuration")]
    [InlineData("Serialization", "Nodes")]
    [InlineData("Nodes", "Clients")]
    [InlineData("Nodes", "Hosting")]
    [InlineData("Clients", "Hosting")]
    [InlineData("Nodes", "StateMachines.KeyValue")]
    public void An_arrow_against_the_design_is_a_violation(string from, string to) =>
        Assert.Single(ActorsArrows.Table.Violations([($"{from}/X.cs", $"using Raft.Actors.{to};")]));

    [Theory]
    [InlineData("Nodes", "Log")]
    [InlineData("Nodes", "StateMachines")]
    [InlineData("KeyValue", "StateMachines.KeyValue")]
    [InlineData("Hosting", "Clients")]
    [InlineData("Configuration", "Membership")]
    [InlineData("Serialization", "Events")]
    public void An_arrow_of_the_design_is_allowed(string from, string to) =>
        Assert.Empty(ActorsArrows.Table.Violations([($"{from}/X.cs", $"using Raft.Actors.{to};")]));
}
