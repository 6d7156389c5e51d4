using System.Buffers;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.Catalog;

/// <summary>The state machine of the system group, without a group.</summary>
public sealed class GroupCatalogTests
{
    private readonly GroupCatalog _catalog = new();
    private long _index;

    [Fact]
    public void A_group_is_created_once_and_is_identified_by_the_log_index_of_its_creation()
    {
        var first = Create("orders");
        var again = Create("orders");
        var other = Create("stock");

        Assert.Equal("orders.1", first.Entry!.Id.Value);
        Assert.Equal(first.Entry.Id, again.Entry!.Id);
        Assert.Equal("stock.3", other.Entry!.Id.Value);
        Assert.Equal(["n1", "n2"], first.Entry.Hosts);
    }

    [Fact]
    public void A_name_that_belongs_to_another_kind_and_a_group_beyond_the_limit_are_refused()
    {
        Create("orders");

        Assert.Equal("There is a group orders already, of the kind store.", Create("orders", "queue").Refused);
        Assert.StartsWith("There are 1 groups, as many as raft.max-groups allows.", Create("stock", limit: 1).Refused);
        Assert.Single(All());
    }

    [Fact]
    public void A_dropped_group_is_remembered_until_all_nodes_that_may_have_its_data_have_deleted_it()
    {
        var created = Create("orders").Entry!.Created;
        Apply(new CatalogCommand { Begins = new NodeOfGroup(created, "n3") });

        Assert.True(Apply(new CatalogCommand { Drop = "orders" }).Entry!.IsDropped);
        foreach (var node in new[] { "n1", "n3" }) Apply(new CatalogCommand { Deleted = new NodeOfGroup(created, node) });

        var left = Assert.Single(All());
        Assert.Equal(("n2", true), (Assert.Single(left.Hosts), left.IsDropped));
        Apply(new CatalogCommand { Deleted = new NodeOfGroup(created, "n2") });
        Assert.Empty(All());
    }

    [Fact]
    public void A_name_is_free_as_soon_as_its_group_is_dropped_and_the_next_group_is_another_one()
    {
        var first = Create("orders").Entry!;
        Apply(new CatalogCommand { Drop = "orders" });

        var second = Create("orders").Entry!;

        Assert.NotEqual(first.Id, second.Id);
        Assert.Equal([true, false], All().Select(entry => entry.IsDropped));
        Assert.Equal(second.Id, Apply(new CatalogCommand { Drop = "orders" }).Entry!.Id);
        Assert.Null(Apply(new CatalogCommand { Drop = "orders" }).Entry);
    }

    [Fact]
    public void A_node_that_claims_to_have_deleted_a_group_that_exists_changes_nothing()
    {
        var created = Create("orders").Entry!.Created;

        Apply(new CatalogCommand { Deleted = new NodeOfGroup(created, "n1") });

        Assert.Equal(["n1", "n2"], Assert.Single(All()).Hosts);
    }

    [Fact]
    public void A_command_of_a_newer_version_changes_nothing_and_says_so()
    {
        Assert.StartsWith("A node has an earlier version", Apply(new CatalogCommand()).Refused, StringComparison.Ordinal);
        Assert.Empty(All());
    }

    [Fact]
    public void A_command_without_members_is_refused_and_stops_no_node()
    {
        var create = new CreateGroup("orders", "store", Members: null!, Limit: 10);

        var refused = Apply(new CatalogCommand { Create = create }).Refused;

        Assert.Equal("The group orders was not created: the command names no members.", refused);
        Assert.Empty(All());
    }

    [Fact]
    public async Task No_group_is_created_while_the_address_of_a_voter_is_unknown()
    {
        MemberStatus[] voters = [new(new NodeId("n1"), "a:1"), new(new NodeId("n2"), "")];
        var knowing = new NodeDirectory([RaftMember.Parse("n2=b:1")]);

        Task<IReadOnlyList<string>> FindAsync(NodeDirectory directory) => FullReplication.FirstMembersAsync(
            "orders", () => Task.FromResult(voters.AsEnumerable()), directory, TimeSpan.Zero, CancellationToken.None);

        Assert.Equal(["n1=a:1", "n2=b:1"], await FindAsync(knowing));
        var refused = await Assert.ThrowsAsync<GroupRefusedException>(() => FindAsync(new NodeDirectory([])));
        Assert.Contains("the address of n2 is not known", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_group_waits_for_the_address_of_a_voter_that_has_just_started()
    {
        var addresses = new Queue<string>(["", "b:1"]);
        Task<IEnumerable<MemberStatus>> AskAsync() =>
            Task.FromResult<IEnumerable<MemberStatus>>([new(new NodeId("n2"), addresses.Dequeue())]);

        var members = await FullReplication.FirstMembersAsync(
            "orders", AskAsync, new NodeDirectory([]), Timeout.InfiniteTimeSpan, CancellationToken.None);

        Assert.Equal(["n2=b:1"], members);
    }

    [Fact]
    public void A_snapshot_has_all_groups_also_if_they_fill_several_pages()
    {
        for (var i = 0; i < 450; i++) Create($"group-{i}");
        var snapshot = new ArrayBufferWriter<byte>();
        _catalog.TakeSnapshot(snapshot);
        var expected = All().Select(entry => entry.Id).ToArray();

        _catalog.Restore(new ReadOnlySequence<byte>(snapshot.WrittenMemory));

        Assert.Equal(450, expected.Length);
        Assert.Equal(expected, All().Select(entry => entry.Id));
    }

    [Fact]
    public void A_dropped_group_of_the_program_is_not_created_again()
    {
        var create = new CatalogCommand { Create = new CreateGroup("mail", "group mail", ["n1=a:1"], 9) { IsOfProgram = true } };
        var created = Apply(create).Entry!.Created;
        Apply(new CatalogCommand { Placement = new PlacementCommand { Begin = "c" } });

        Apply(new CatalogCommand { Placement = new PlacementCommand { DropUnused = created } });
        Apply(new CatalogCommand { Deleted = new NodeOfGroup(created, "n1") });

        Assert.Equal("The group mail was dropped, and its name can't be used again.", Apply(create).Refused);
    }

    private CatalogResult Create(string name, string kind = "store", int limit = 1000) =>
        Apply(new CatalogCommand { Create = new CreateGroup(name, kind, ["n1=a:1", "n2=b:1"], limit) });

    private CatalogResult Apply(CatalogCommand command) => CatalogCodec.Json.Read<CatalogResult>(new ReadOnlySequence<byte>(
        ((IStateMachine)_catalog).Apply(new CommandContext(new LogIndex(++_index)), CatalogCodec.Json.Write(command))));

    private List<CatalogEntry> All()
    {
        var all = new List<CatalogEntry>();
        while (CatalogCodec.Read(((IStateMachine)_catalog).Query(
            CatalogCodec.Json.Write(new CatalogQuery(all.LastOrDefault()?.Created ?? 0)))).Entries is [_, ..] page)
            all.AddRange(page);
        return all;
    }
}
