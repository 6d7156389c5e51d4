using Raft.Actors.Remote.Addresses;
using Raft.Host.Hosting;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Hosting;

public sealed class NodeEnvironmentTests
{
    private const string Preference = "RAFT_LEADERSHIP_PREFERENCE";

    [Theory]
    [InlineData("neutral")]
    [InlineData("prefer")]
    [InlineData("avoid")]
    public void The_preference_to_lead_becomes_its_key(string preference) =>
        Assert.Contains(
            $"raft.leadership-preference = \"{preference}\"\n", Read(preference).Overrides, StringComparison.Ordinal);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public void Without_a_preference_the_configuration_decides(string? preference) =>
        Assert.DoesNotContain("leadership-preference", Read(preference).Overrides, StringComparison.Ordinal);

    [Fact]
    public void With_a_number_to_expect_nodes_find_each_other_through_seed_nodes()
    {
        var options = Read(("RAFT_BOOTSTRAP_EXPECT", "3"), ("RAFT_SEED_NODES", "lighthouse:4053"));

        Assert.Equal("raft.members = []\nraft.bootstrap-expect = 3", options.Overrides.Trim());
        Assert.Equal([new HostPort("lighthouse", 4053)], options.Seeds);
        Assert.Equal(4053, options.Remote.Advertised.Port);
        Assert.Empty(options.Advertised);
        Assert.True(options.IsDataShared);
    }

    [Fact]
    public void A_node_that_has_a_name_has_the_data_folder_for_itself() =>
        Assert.False(Read(("RAFT_BOOTSTRAP_EXPECT", "3"), ("RAFT_SEED_NODES", "a:1"), ("RAFT_NODE_ID", "n1")).IsDataShared);

    [Fact]
    public void A_data_folder_with_a_nodes_name_is_that_nodes_own()
    {
        using var data = new TempFolder();
        File.WriteAllText(data.File("node-id"), "n7\n");

        Assert.False(Read(("RAFT_BOOTSTRAP_EXPECT", "3"), ("RAFT_SEED_NODES", "a:1"), ("RAFT_DATA", data.Path)).IsDataShared);
    }

    [Fact]
    public void The_journal_is_in_the_data_folder_unless_a_database_is_named()
    {
        Assert.Null(Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1")).Postgres);
        Assert.Null(Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1"), ("RAFT_JOURNAL", "sqlite")).Postgres);
        Assert.Equal("PostgreSQL db:5432/raft", Journal("postgres", "Host=db;Database=raft;Password=secret").Postgres?.Name);
    }

    [Theory]
    [InlineData("postgres", "", "RAFT_JOURNAL_CONNECTION is not set. Name the database")]
    [InlineData("postgres", "postgres://raft:secret@db/raft", "RAFT_JOURNAL_CONNECTION: this is not a connection string")]
    [InlineData("postgres", "postgres://raft:secret@db/raft?sslmode=require", "RAFT_JOURNAL_CONNECTION: this is not a")]
    [InlineData("postgres", "host=db user=raft password=secret@", "RAFT_JOURNAL_CONNECTION: this is not a connection string")]
    [InlineData("postgres", "Host=db;Username=raft password=secret@", "RAFT_JOURNAL_CONNECTION: this is not a connection string")]
    [InlineData("postgres", "Host=postgres://raft:secret@db", "RAFT_JOURNAL_CONNECTION: this is not a connection string")]
    [InlineData("postgres", "Database=raft;Password=secret", "RAFT_JOURNAL_CONNECTION: it names no Host")]
    [InlineData("sqlite", "Host=db", "RAFT_JOURNAL_CONNECTION is set, but the journal is a SQLite file")]
    [InlineData("", "Host=db", "RAFT_JOURNAL_CONNECTION is set, but the journal is a SQLite file")]
    [InlineData("mysql", "Host=db", "RAFT_JOURNAL is 'mysql'; it must be sqlite or postgres")]
    public void A_journal_that_makes_no_sense_is_refused(string kind, string connection, string expected)
    {
        var refused = Assert.Throws<BadVariableException>(() => Journal(kind, connection));

        Assert.StartsWith(expected, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret@", refused.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void With_fixed_members_these_are_the_seeds_as_they_are_written()
    {
        var options = Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1,n2=b:2"));

        Assert.Equal("a:1 b:2", string.Join(' ', options.Seeds));
        Assert.Equal(options.Seeds, options.Advertised);
        Assert.False(options.IsDataShared);
    }

    [Fact]
    public void The_clusters_name_is_the_ActorSystems() =>
        Assert.Equal("blue", Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1"), ("RAFT_CLUSTER", "blue")).Cluster);

    [Theory]
    [InlineData("RAFT_MEMBERS is not set", null, null, null)]
    [InlineData("both set", "n1=a:1", "3", "a:1")]
    [InlineData("RAFT_SEED_NODES is not set", null, "3", null)]
    [InlineData("RAFT_BOOTSTRAP_EXPECT: '0' is not a number of nodes from 1 to 9", null, "0", "a:1")]
    [InlineData("RAFT_BOOTSTRAP_EXPECT: '10'", null, "10", "a:1")]
    [InlineData("RAFT_BOOTSTRAP_EXPECT: 'three'", null, "three", "a:1")]
    [InlineData("RAFT_SEED_NODES: 'a' is not an address", null, "3", "a")]
    public void What_does_not_go_together_is_refused_in_one_sentence(
        string expected, string? members, string? expect, string? seeds)
    {
        var refused = Assert.Throws<BadVariableException>(() => Read(
            ("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", members), ("RAFT_BOOTSTRAP_EXPECT", expect), ("RAFT_SEED_NODES", seeds)));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public void Without_a_data_folder_a_node_is_told_the_line_that_keeps_the_present_one(string? data) => Assert.EndsWith(
        $"set RAFT_DATA={Path.GetFullPath("data")}",
        Assert.Throws<BadVariableException>(
            () => Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1"), ("RAFT_DATA", data))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void The_variables_of_the_FastAPI_service_set_the_scripts_and_the_timing()
    {
        var options = Sole(
            ("SCRIPT_LEADER_PATH", "/bin/sh"), ("SCRIPT_FOLLOWER_PATH", "/bin/cat"), ("ELECTION_TIMEOUT_LOWER_MILLIS", "3000"),
            ("ELECTION_TIMEOUT_UPPER_MILLIS", "5000"), ("HEARTBEAT_REPEAT_MILLIS", "500"));

        Assert.Equal(
            Sole(
                ("RAFT_ELECTION_TIMEOUT_MIN", "3000ms"), ("RAFT_ELECTION_TIMEOUT_MAX", "5000ms"),
                ("RAFT_HEARTBEAT_INTERVAL", "500ms")).Overrides,
            options.Overrides);
        Assert.Equal(("/bin/sh", "/bin/cat"), (options.Hooks.OnLeader, options.Hooks.OnFollower));
    }

    [Theory]
    [InlineData("500", "1s", "HEARTBEAT_REPEAT_MILLIS and RAFT_HEARTBEAT_INTERVAL are both set")]
    [InlineData("1s", null, "HEARTBEAT_REPEAT_MILLIS: '1s' is not a number of milliseconds")]
    public void Such_a_variable_is_refused_beside_our_own_or_with_a_unit(string theirs, string? ours, string why) =>
        Assert.StartsWith(
            why,
            Assert.Throws<BadVariableException>(
                () => Sole(("HEARTBEAT_REPEAT_MILLIS", theirs), ("RAFT_HEARTBEAT_INTERVAL", ours))).Message,
            StringComparison.Ordinal);

    [Fact]
    public void An_error_names_such_a_variable_if_it_was_set() => Assert.Equal(
        "HEARTBEAT_REPEAT_MILLIS exceeds RAFT_ELECTION_TIMEOUT_MIN.",
        ServiceVariables.NameIn(
            "RAFT_HEARTBEAT_INTERVAL exceeds RAFT_ELECTION_TIMEOUT_MIN.",
            name => name == "HEARTBEAT_REPEAT_MILLIS" ? "5" : null));

    private static NodeOptions Sole(params (string Name, string? Value)[] variables) =>
        Read([("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1"), .. variables]);

    private static NodeOptions Read(string? preference) =>
        Read(("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=127.0.0.1:4053"), (Preference, preference));

    private static NodeOptions Journal(string kind, string connection) => Read(
        ("RAFT_NODE_ID", "n1"), ("RAFT_MEMBERS", "n1=a:1"), ("RAFT_JOURNAL", kind), ("RAFT_JOURNAL_CONNECTION", connection));

    private static NodeOptions Read(params (string Name, string? Value)[] variables) => NodeEnvironment.Read(
        variables.UnionBy([("RAFT_DATA", "data")], v => v.Item1).ToDictionary().GetValueOrDefault);
}
