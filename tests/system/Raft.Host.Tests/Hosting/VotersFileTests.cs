using Raft.Actors.Protocol;
using Raft.Host.Hosting;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>Which voters the leader records for replicas that start later.</summary>
public sealed class VotersFileTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly VotersFile _file;

    public VotersFileTests() => _file = new VotersFile(_root.Path);

    public void Dispose() => _root.Dispose();

    [Fact]
    public void New_voters_count_when_the_entry_that_names_them_is_committed()
    {
        _file.Update(Statuses.Leader("n1", "n2", "n3"));
        var four = Statuses.Leader("n1", "n2", "n3", "n4") with { LastLogIndex = new LogIndex(12) };

        _file.Update(four with { CommitIndex = new LogIndex(11) });
        Assert.Equal("n1 n2 n3", Recorded());

        _file.Update(four with { CommitIndex = new LogIndex(12), LastLogIndex = new LogIndex(20) });
        Assert.Equal("n1 n2 n3 n4", Recorded());
    }

    [Fact]
    public void The_old_voters_count_while_both_decide_together()
    {
        _file.Update(Statuses.Leader("n1", "n2", "n3"));

        _file.Update(Statuses.Leader("n1", "n2") with
        {
            Members = [Statuses.Member("n1"), Statuses.Member("n2"), Statuses.Member("n3", MemberPhase.Leaving)],
        });

        Assert.Equal("n1 n2 n3", Recorded());
    }

    [Fact]
    public void There_are_none_before_a_leader_has_recorded_them() => Assert.Empty(_file.Read());

    [Fact]
    public void A_record_that_cannot_be_read_keeps_a_new_replica_from_forming_a_cluster()
    {
        using var unreadable = File.Open(_root.File("voters"), FileMode.Create, FileAccess.Write, FileShare.None);

        Assert.Contains("can't be read", _file.WhyNoBootstrap(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_in_place_of_the_record_does_not_count_as_no_record()
    {
        Directory.CreateDirectory(_root.File("voters"));

        Assert.Contains("can't be read", _file.WhyNoBootstrap(), StringComparison.Ordinal);
    }

    [Fact]
    public void No_replica_forms_a_cluster_once_voters_are_recorded()
    {
        Assert.Null(_file.WhyNoBootstrap());

        _file.Update(Statuses.Leader("n1", "n2", "n3"));

        Assert.Contains("records a cluster of n1, n2, n3", _file.WhyNoBootstrap(), StringComparison.Ordinal);
    }

    private string Recorded() => string.Join(' ', new VotersFile(_root.Path).Read().Order(StringComparer.Ordinal));
}
