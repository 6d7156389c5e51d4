using Raft.Actors.Catalog;
using Raft.Actors.Planning;
using Xunit;

namespace Raft.Actors.Tests.Planning;

/// <summary>
/// A process is a letter, with a zone (<c>@1</c>), a machine (<c>#1</c>) and a state (<c>?</c> silent, <c>!</c> dead, <c>-</c>
/// draining, <c>*</c> full). A group is its voters; a capital is one that its leader misses, and <c>.</c> fixes the group.
/// </summary>
public sealed class ReplicaPlannerTests
{
    [Theory]
    [InlineData("an even service stays", "a b c", "abc abc", "")]
    [InlineData("a new process takes its share", "a b c d", "abc abc abc abc", "0:a>d 1:b>d 2:c>d")]
    [InlineData("a difference of one remains", "a b c d", "abc", "")]
    [InlineData("a silent process keeps its replicas", "a? b c d", "abc abc abc abc", "")]
    [InlineData("a group that misses a voter is not balanced", "a b c d", "Abc abc", "1:a>d")]
    [InlineData("a dead process is replaced", "a! b c d", "abc", "0:a>d")]
    [InlineData("a dead voter stays without a successor", "a! b c", "abc", "")]
    [InlineData("a draining process is emptied", "a- b c d e", "abc abc", "0:a>d 1:a>e")]
    [InlineData("a draining voter stays without a successor", "a- b c d?", "abc", "")]
    [InlineData("a repair comes before a drain", "a- b c! d e", "abd cde", "1:c>b 0:a>e")]
    [InlineData("a missing replica is added", "a b c", "ab", "0:>c")]
    [InlineData("a full process gets nothing", "a! b c d*", "abc abc", "")]
    [InlineData("surplus voters go", "a b c d e", "abcde", "0:a> 0:b>")]
    [InlineData("no healthy voter goes while another is missed", "a b c d e?", "abcde", "")]
    [InlineData("no draining voter goes without a successor then", "a- b c d e?", "abcde", "")]
    [InlineData("a dead surplus voter needs no successor", "a b c d!", "abcd", "0:d>")]
    [InlineData("replicas leave a shared zone", "a@1 b@1 c@2 d@3", "abc", "0:a>d")]
    [InlineData("replicas leave a shared machine", "a#1 b#1 c#2 d#3", "abc", "0:a>d")]
    [InlineData("a zone counts more than a machine", "a! b@1#1 c@2#2 d@1#3 e@3#1", "abc", "0:a>e 0:b>d")]
    [InlineData("balance does not share a zone", "a@1 b@2 c@3 d@1", "abc abc abc abc", "0:a>d 1:a>d")]
    [InlineData("a group without a leader waits", "a! b c d", "abc.", "")]
    [InlineData("a voter that is not known is left alone", "a b d", "abc abc", "")]
    public void The_plan_is(string because, string processes, string groups, string moves)
    {
        var plan = Show(ReplicaPlanner.Plan(LayoutOf(processes, groups)));

        Assert.True(plan == moves, $"{because}, but the plan is '{plan}'");
    }

    [Theory]
    [InlineData("abc abc abc abc", "", 4, "0:a>d 1:b>e 2:c>f")]
    [InlineData("abc abc abc abc", "", 2, "0:a>d 1:b>e")]
    [InlineData("abc abc abc abc", "g", 2, "0:a>d")]
    [InlineData("abc abc abc abc", "e", 4, "0:a>d")]
    [InlineData("abc abc", "", 4, "0:a>d 1:b>e")]
    public void Moves_are_paced_and_a_group_or_a_receiver_has_one_at_a_time(
        string groups, string receiving, int max, string moves)
    {
        ReplicaMove[] underWay = [.. receiving.Select(to => new ReplicaMove("other", "a", $"{to}", ""))];

        Assert.Equal(moves, Show(ReplicaPlanner.Next(LayoutOf("a b c d e f", groups), underWay, max)));
    }

    [Fact]
    public void A_replica_goes_to_no_process_that_lacks_its_kind_or_still_has_a_former_journal()
    {
        var layout = LayoutOf("a! b c d e f", "abc");
        layout = new Layout(
            [.. layout.Processes.Select(process => process.Node == "d" ? process with { Kinds = ["other"] } : process)],
            [layout.Groups[0] with { Kind = "orders", Excluded = ["e"] }]);

        Assert.Equal("0:a>f", Show(ReplicaPlanner.Plan(layout)));
    }

    [Fact]
    public void New_groups_are_spread_and_take_a_full_process_only_if_they_must()
    {
        PlannedGroup[] created = [new("x", [], 3), new("y", [], 3)];

        Assert.Equal(
            ["abc", "dab"], ReplicaPlanner.Place(LayoutOf("a b c d e*", ""), created).Select(voters => string.Concat(voters)));
        Assert.Equal(
            ["acb", "acb"], ReplicaPlanner.Place(LayoutOf("a b* c d?", ""), created).Select(voters => string.Concat(voters)));
    }

    [Fact]
    public void Any_plan_ends_and_takes_no_vote_that_a_group_needs()
    {
        var random = new Random(1);
        for (var run = 0; run < 300; run++)
        {
            var names = "abcdefgh"[..random.Next(3, 9)];
            var processes = names.Select(name => $"{name}@{random.Next(3)}#{random.Next(5)}{"?!-*    "[random.Next(8)]}".Trim());
            var groups =
                Enumerable.Range(0, 12).Select(_ => string.Concat(names.OrderBy(_ => random.Next()).Take(random.Next(1, 6))));
            var layout = LayoutOf(string.Join(' ', processes), string.Join(' ', groups));
            var voters = layout.Groups.ToDictionary(group => group.Name, group => group.Voters);
            foreach (var (count, move) in ReplicaPlanner.Plan(layout).Index())
            {
                Assert.InRange(count, 0, 200);
                Assert.True(move.To is null || layout.Processes.Single(p => p.Node == move.To) is { Stays: true, IsFull: false });
                var before = voters[move.Group].Count;
                Assert.InRange(
                    (voters[move.Group] = move.After(voters[move.Group])).Count, Math.Min(before, 3), Math.Max(before, 3));
            }
        }
    }

    [Theory]
    [InlineData("a! b c d e*", "b", "d", 4, true)]
    [InlineData("a! b c d e*", "b", "e", 1, true)]
    [InlineData("a! b c d e*", "b", "e", 4, false)]
    [InlineData("a! b c d e*", "a", "d", 1, false)]
    [InlineData("a- b c d e*", "b", "d", 1, false)]
    public void A_move_that_repairs_nothing_gives_way_to_a_repair_that_needs_its_receiver_or_its_turn(
        string processes, string from, string to, int max, bool givesWay) =>
        Assert.Equal(givesWay, ReplicaPlanner.Preempted(LayoutOf(processes, "abc"), [new("other", from, to, "")], max).Count > 0);

    private static string Show(IEnumerable<ReplicaMove> moves) =>
        string.Join(' ', moves.Select(m => $"{m.Group}:{m.From}>{m.To}"));

    private static Layout LayoutOf(string processes, string groups) => new(
        [
            .. processes.Split(' ').Select(text => new PlannedProcess(text[..1])
            {
                Zone = After('@', text),
                Machine = After('#', text),
                IsSilent = text[^1] is '?' or '!',
                IsDead = text[^1] == '!',
                IsDraining = text[^1] == '-',
                IsFull = text[^1] == '*',
            }),
        ],
        [
            .. groups.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((text, i) =>
                new PlannedGroup($"{i}", Names(text.Where(char.IsLetter)), Replicas: 3)
                {
                    IsFixed = text[^1] == '.',
                    Absent = Names(text.Where(char.IsUpper)),
                }),
        ]);

    private static string[] Names(IEnumerable<char> letters) => [.. letters.Select(letter => $"{char.ToLowerInvariant(letter)}")];

    private static string After(char sign, string text) => text.IndexOf(sign) is >= 0 and var at ? text.Substring(at + 1, 1) : "";
}
