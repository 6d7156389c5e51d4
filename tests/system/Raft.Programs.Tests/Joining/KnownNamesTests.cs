using Raft.Actors.Membership;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Joining;
using Xunit;

namespace Raft.Programs.Tests.Joining;

/// <summary>Which stored addresses a process may dial. It was at .1, n2 at .2, and a lighthouse at .9. Nothing is sent.</summary>
public sealed class KnownNamesTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly NodeDirectory _directory = new([]);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("node 1 2,lighthouse 9", 1, "node 1 2,lighthouse 9", "2 9")]
    [InlineData("node 1 2,lighthouse 9", 1, "node 1 2,lighthouse", "2")]
    [InlineData("node 1 2,lighthouse 9", 1, "node 1 3,lighthouse 9", "9")]
    [InlineData("node 1 2,lighthouse 9", 11, "node 11 12,lighthouse 19", "")]
    [InlineData("node 1 2,lighthouse 9", 1, "node,lighthouse", "2 9")]
    [InlineData("node 1 2,lighthouse 9", 11, "node,lighthouse", "")]
    [InlineData("node 1 2,lighthouse 9", 1, "lighthouse 9", "2 9")]
    [InlineData("lighthouse 9", 11, "lighthouse", "2")]
    [InlineData("lighthouse 9", 11, "lighthouse 19", "")]
    [InlineData("", 11, "node 11,lighthouse 19", "")]
    [InlineData("127.0.0.9 9", 11, "127.0.0.9 9", "2 9")]
    public void It_dials_those_that_the_names_do_not_contradict(string before, int self, string now, string dialled)
    {
        var names = Restart(before, self);
        Assert.Empty(names.Addresses);
        Assert.Empty(_directory.Known);

        names.OnLookedUp(Seeds(now));

        Assert.Equal(dialled, string.Join(' ', names.Addresses.Except([At(1)]).Select(one => one.Host.Split('.')[^1])));
        Assert.Equal(dialled.Contains('2', StringComparison.Ordinal), _directory.Known.Count == 1);
    }

    [Fact]
    public void A_node_is_dialled_when_its_name_lists_it_again_and_never_at_an_older_address_in_the_log()
    {
        var names = Restart("node 1 2", self: 1);
        names.OnLookedUp(Seeds("node 1"));
        _directory.PutIfNew(RaftMember.Parse($"n2={At(7)}"));
        Assert.Empty(_directory.Known);

        names.OnLookedUp(Seeds("node 1 2"));

        Assert.Equal($"n2={At(2)}", Assert.Single(_directory.Known).ToString());
    }

    private KnownNames Restart(string before, int self)
    {
        var known = KnownMembers.Read(_folder.File(KnownMembers.FileName));
        known.Put(RaftMember.ParseList($"n1={At(1)},n2={At(2)}"), [At(9)]);
        new KnownNames(_folder.Path, known, At(1)).OnLookedUp(Seeds(before));
        var names = new KnownNames(_folder.Path, known, At(self));
        names.Guard(_directory);
        _directory.PutIfNew(known.Nodes[1]);
        return names;
    }

    private static HostPort At(object host) => new($"127.0.0.{host}", 4053);

    private static Seed[] Seeds(string names) =>
    [
        .. names.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(name => name.Split(' '))
            .Select(words => new Seed(new HostPort(words[0], 4053), [.. words.Skip(1).Select(At)])),
    ];
}
