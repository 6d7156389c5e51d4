using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;
using Raft.Actors.Storage;
using Xunit;

namespace Raft.Actors.Tests.Signing;

/// <summary>Whom n3 accuses, after n1 has given it the entries a and b in term 1.</summary>
public sealed class LogAuthenticatorTests
{
    private static readonly ClusterId Cluster = new("c");
    private static readonly GroupId Group = new("g");
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private readonly RaftLog _log = new();
    private readonly LogAuthenticator _witness;

    public LogAuthenticatorTests()
    {
        _witness = new LogAuthenticator(new NodeId("n3"), Group, new Keys(), _log);
        _log.Append(Log("a1 b1"));
        _witness.Keep(Signed(N1, 1, "a1 b1"));
    }

    [Theory]
    [InlineData("x1")]
    [InlineData("a1 x1")]
    [InlineData("x1 b1 c1")]
    public void A_leader_that_changes_its_log_is_named(string log) => Assert.Equal(N1, Append(N1, 1, log)?.Culprit);

    [Fact]
    public void A_leader_that_may_have_inherited_a_lie_is_not_accused_and_its_head_of_the_liar_settles_it()
    {
        Assert.True(Append(N2, 2, "a1 x1 c2") is { Culprit: null });
        Assert.Equal(N1, Assert.Single(_witness.Check(new HeadsSeen(N2, [Signed(N1, 1, "a1 x1")]), Cluster)).Culprit);
    }

    [Fact]
    public void Entries_that_a_later_leader_has_replaced_accuse_nobody()
    {
        Assert.Null(Append(N2, 2, "x2 y2"));
        _log.TruncateFrom(new LogIndex(1));
        _log.Append(Log("x2 y2"));

        Assert.Empty(_witness.Check(new HeadsSeen(N2, [Signed(N1, 1, "a1"), Signed(N1, 1, "a1 b1")]), Cluster));
    }

    [Fact]
    public void A_head_of_another_cluster_accuses_nobody()
    {
        var foreign = new Keys().Sign(Signed(N1, 1, "x1").Head with { Cluster = new ClusterId("other") });

        Assert.Empty(_witness.Check(new HeadsSeen(N2, [foreign]), Cluster));
    }

    [Fact]
    public void A_retired_key_in_other_hands_accuses_nobody_and_no_earlier_mistake_hides_it()
    {
        var stolen = Signed(N1, 1, "x1") with { Certificate = "retired"u8.ToArray() };
        _witness.Record(new Tampering(null, "A setting is wrong.") { MayBeMistake = true });

        var found = Assert.Single(_witness.Check(new HeadsSeen(N2, [stolen]), Cluster));

        Assert.Null(found.Culprit);
        Assert.True(_witness.Record(found));
    }

    [Theory]
    [InlineData("b", "c")]
    [InlineData("x", "bc")]
    public void A_part_out_of_place_neither_hides_nor_adds_bytes_of_a_signed_snapshot(string misplaced, string rest)
    {
        var parts = new SnapshotParts(new LogIndex(2), isSigned: true);
        parts.Add(new(parts.Index, Offset: 0, "a"u8.ToArray()), 1);
        parts.Add(new(parts.Index, Offset: 7, Encoding.ASCII.GetBytes(misplaced)), 2);
        parts.Add(new(parts.Index, Offset: 1, Encoding.ASCII.GetBytes(rest)), 3);

        Assert.NotEqual(Digest.Read(SHA256.HashData("abc"u8)), parts.Digest);
    }

    [Fact]
    public void The_signed_bytes_never_change() => Assert.Equal(
        $"raft.akka/1 1 c g n1 7 1 1 0 46999aa4286af17d4babb35e6ef7348b458dbed5653cac9dd01a5d18b3edd9d1 {new string('0', 64)}",
        Signed(N1, 7, "a1").Head.ToString());

    private static LogEntry[] Log(string text) => ChainLink.Chain(
        [.. text.Split(' ').Select((e, i) => new LogEntry(new(i + 1), new(e[1] - '0'), EntryKind.Command, new[] { (byte)e[0] }))],
        previous: default);

    private static SignedHead Signed(NodeId leader, int term, string log) =>
        new Keys().Sign(new Head(Claim.Appended, Cluster, Group, leader, new Term(term), Log(log)[^1].Point));

    private Tampering? Append(NodeId leader, int term, string log) => _witness.Check(
        new AppendEntries(Cluster, leader, new Term(term), LogIndex.Zero, Term.Zero, Log(log), LogIndex.Zero, round: 1)
        {
            Head = Signed(leader, term, log),
        });

    private sealed class Keys : INodeKeys
    {
        public bool CanSign => true;

        public SignedHead Sign(Head head) => new(head, default, default);

        public SignatureCheck Verify(SignedHead signed) =>
            signed.Certificate.IsEmpty ? SignatureCheck.Valid : SignatureCheck.Retired;
    }
}
