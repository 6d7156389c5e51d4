using Raft.Actors.Inspection;
using Xunit;

namespace Raft.Actors.Tests.Inspection;

public sealed class JournalNamesTests
{
    [Theory]
    [InlineData("prod/orders/n1", "", "To keep its data, set SETTING to prod;")]
    [InlineData("prod/orders/n1", "test", "To keep its data, set SETTING to prod;")]
    [InlineData("raft-orders-n1", "prod", "To keep its data, remove SETTING;")]
    public void A_journal_in_another_cluster_is_overlooked(string journal, string cluster, string remedy) =>
        Assert.Contains(remedy, WhyOverlooked(cluster, journal), StringComparison.Ordinal);

    [Fact]
    public void The_own_journals_beside_those_of_other_nodes_are_not_refused()
    {
        Assert.Null(WhyOverlooked("prod", "prod/orders/n1", "prod/stock/n1", "test/orders/n2"));
        Assert.Null(WhyOverlooked(""));
    }

    [Fact]
    public void A_folder_with_only_the_journal_of_another_node_is_refused() =>
        Assert.Contains("of another node, and none of n1.", WhyOverlooked("", "test/orders/n2"), StringComparison.Ordinal);

    [Fact]
    public void One_group_in_another_cluster_is_enough() => Assert.Contains(
        "test/stock/n1", WhyOverlooked("prod", "prod/orders/n1", "test/stock/n1"), StringComparison.Ordinal);

    [Fact]
    public void A_group_with_journals_in_two_clusters_uses_the_one_that_is_set() =>
        Assert.Null(WhyOverlooked("", "prod/orders/n1", "raft-orders-n1"));

    private static string? WhyOverlooked(string cluster, params string[] journals) =>
        new JournalNames("data", journals, "n1").WhyOverlooked(_ => cluster, "SETTING");
}
