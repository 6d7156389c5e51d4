using Raft.Actors.Inspection;
using Xunit;

namespace Raft.Actors.Tests.Inspection;

public sealed class JournalNamesTests
{
    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("prod/orders/n1", "", "To keep its data, set SETTING to prod;")]
    [InlineData("prod/orders/n1", "test", "To keep its data, set SETTING to prod;")]
    [InlineData("raft-orders-n1", "prod", "To keep its data, remove SETTING;")]
    public void A_journal_in_another_cluster_is_overlooked(string journal, string cluster, string remedy) =>
        Assert.Contains(remedy, WhyOverlooked(cluster, journal), StringComparison.Ordinal);

    [Fact]
    public void The_own_journals_beside_those_of_other_nodes_are_neither_refused_nor_warned_of()
    {
        Assert.Null(WhyOverlooked("prod", "prod/orders/n1", "prod/stock/n1", "test/orders/n2"));
        Assert.Null(WhyOverlooked(""));
        Assert.Empty(_warnings);
    }

    [Fact]
    public void A_folder_with_only_the_journal_of_another_node_is_refused() =>
        Assert.Contains("of another node, and none of n1.", WhyOverlooked("", "test/orders/n2"), StringComparison.Ordinal);

    [Fact]
    public void A_group_with_journals_in_two_clusters_is_warned_of()
    {
        Assert.Null(WhyOverlooked("", "prod/orders/n1", "raft-orders-n1"));
        Assert.Contains("prod/orders/n1 and raft-orders-n1", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    private string? WhyOverlooked(string cluster, params string[] journals) =>
        new JournalNames("data", journals, "n1").WhyOverlooked([cluster], "SETTING", _warnings.Add);
}
