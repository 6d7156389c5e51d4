using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Simulation.Checks.Commitment;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Commitment;

/// <summary>
/// In one step, n1 commits the joint entry 1 that removes n2, appends the new members as entry 3, and commits entry 2 alone.
/// </summary>
public sealed class CommitsAcrossAChangeTests
{
    private static readonly ConfiguredMember N1 = new(CheckedRun.Id(1), Journal: 1, Address: "");
    private static readonly ConfiguredMember N2 = new(CheckedRun.Id(2), Journal: 2, Address: "");
    private static readonly LogEntry Joint = Members(1, new ClusterConfiguration([N1], [N1, N2], []));

    private readonly CheckedRun _run = new(new CommittedIsDurable(), nodes: 2);

    public CommitsAcrossAChangeTests()
    {
        _run.Hold(1, Joint, CheckedRun.Entry(2, term: 1));
        _run[1].Members.Read(_run[1].Log, Joint.Index);
        _run.Lead(1, term: 1);
    }

    [Fact]
    public void The_new_members_decide_alone_once_the_joint_entry_has_had_its_quorum()
    {
        _run.Hold(2, Joint);

        LeaveAndCommit(2);

        Assert.Equal(1, _run.Examined);
    }

    [Fact]
    public void The_joint_entry_needs_the_old_voters_too() => _run.Contradicts(
        "1 of 1 new and 1 of 2 old disks have entry 1 of term 1", "n1, Leader in term 1, committed it", () => LeaveAndCommit(2));

    [Fact]
    public void The_later_entries_need_the_new_voters()
    {
        _run.Hold(2, Joint);

        _run.Contradicts("0 of 1 disks have entry 3 of term 1", "n1, Leader in term 1, committed it", () => LeaveAndCommit(3));
    }

    private static LogEntry Members(long index, ClusterConfiguration members) =>
        new(new LogIndex(index), new Term(1), EntryKind.Configuration, MembersCodec.Encode(members));

    private void LeaveAndCommit(long index)
    {
        var entry = Members(3, new ClusterConfiguration([N1], [], []));
        _run[1].Log.Append([entry]);
        _run[1].Members.Read(_run[1].Log, entry.Index);
        _run.Change(1, state => state with { CommitIndex = new LogIndex(index) }, firstChanged: 3);
    }
}
