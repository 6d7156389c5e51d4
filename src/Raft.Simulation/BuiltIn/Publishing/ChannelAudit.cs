using System.Buffers;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Topics;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Publishing;

/// <summary>
/// Compares publishers and subscribers with the events that each topic keeps for its watchers. It needs only the states, so the
/// same check serves the end of a run and a restored backup.
/// </summary>
/// <param name="catalog">The actors.</param>
/// <param name="group">The first group of the run.</param>
internal sealed class ChannelAudit(ActorCatalog catalog, SimulatedGroup group)
{
    public WorkloadRule Published { get; } = new("a topic has the committed events", group);

    public WorkloadRule Delivered { get; } = new("subscribers get exactly their events", group);

    public WorkloadRule Tidy { get; } = new("a topic keeps only its subscribers", group);

    public IEnumerable<WorkloadRule> Rules => [Published, Delivered, Tidy];

    public static void Require(WorkloadRule rule, string fact, string? problem) =>
        rule.Require(problem is null, fact, problem ?? "");

    /// <summary>Returns the first difference between two lists as a clause; null if there is none.</summary>
    public static string? Difference(IEnumerable<string> actual, IEnumerable<string> expected)
    {
        static IEnumerable<string> Quoted(IEnumerable<string> texts) => texts.Select(text => $"'{text}'").Append("nothing");
        return Quoted(actual).Zip(Quoted(expected)).Where(pair => pair.First != pair.Second)
            .Select(pair => $"it has {pair.First} in place of {pair.Second}").FirstOrDefault();
    }

    /// <summary>Returns the texts of a topic's events, in its order.</summary>
    public List<string> EventsOf(string channel, IEnumerable<ActorStateMachine> machines)
    {
        var texts = new List<string>();
        foreach (var logs in machines.Select(machine => machine.Store.Events))
        {
            var poll = new PollEvents { Kind = nameof(Channel), Name = channel, After = EventPosition.Oldest.ToMark() };
            for (; logs.Read(poll) is { Events.Count: > 0 } page; poll.After = page.Next)
                texts.AddRange(page.Events.Select(
                    one => catalog.Codec.Read<Bulletin>(new ReadOnlySequence<byte>(one.Event.Payload.Memory)).Text));
        }

        return texts;
    }

    /// <summary>Checks the states of all groups, when no message is under way.</summary>
    public void Check(ActorStateMachine[] machines, string when)
    {
        var states = new ActorStates(catalog, machines);
        var (reporters, topics) = (states.Of<Reporter, List<Report>>(), states.Of<Channel, TopicState>());
        var viewers = states.Of<Viewer, ViewerState>().ToLookup(one => Viewer.ChannelOf(one.Key));
        foreach (var channel in Channel.Names)
        {
            var events = EventsOf(channel, machines);
            Require(Published, $"{when}, all events have reached {channel}", ProblemOfPublishers(channel, events, reporters));
            var own = viewers[channel].ToDictionary();
            own.TryAdd(channel, new ViewerState());
            foreach (var (name, viewer) in own)
                Require(Delivered, $"{when}, Viewer/{name} has got all its messages", ProblemOf(name, viewer, events));
            Require(
                Tidy,
                $"{when}, {channel} has got all its messages",
                ProblemOf(topics.GetValueOrDefault(channel) ?? new(), own.Where(one => one.Value.IsOn()).Select(one => one.Key)));
        }
    }

    private static string? ProblemOfPublishers(
        string channel, List<string> events, IReadOnlyDictionary<string, List<Report>> reporters)
    {
        if (events.CountBy(text => text).FirstOrDefault(one => one.Value > 1).Key is { } twice) return $"it has '{twice}' twice";
        foreach (var name in Reporter.Names)
        {
            var committed = (reporters.GetValueOrDefault(name) ?? []).Where(report => report.Channel == channel);
            if (Difference(events.Where(text => Bulletin.IsBy(text, name)), committed.SelectMany(one => one.Texts)) is { } found)
                return found;
        }

        return null;
    }

    private static string? ProblemOf(string name, ViewerState viewer, List<string> all)
    {
        if (Viewer.IsImplicit(name)) return Difference(viewer.Seen, all);
        if (viewer.IsCreatedByEvent) return $"'{viewer.Seen[0]}' has created it after its deletion";
        var events = all.FindAll(text => Bulletin.IsAlert(text) || !Viewer.WantsOnlyAlerts(name));
        (int Before, int After)[] marks = [.. viewer.Switches.Select(
            number => (events.IndexOf(Viewer.MarkBefore(name, number)), events.IndexOf(Viewer.MarkAfter(name, number))))];
        if (marks.Any(one => one.Before < 0 || one.After < one.Before)) return "the topic lacks one of its marks";

        // What was on its way to a deleted viewer reaches the next one of that name.
        var seen = viewer.Seen.ToHashSet(StringComparer.Ordinal);
        var earlier = events[..marks[0].Before];
        var expected = earlier.Exists(text => Bulletin.IsBy(text, name)) ? earlier.FindAll(seen.Contains) : [];
        foreach (var turn in marks.Chunk(2))
        {
            // Between two marks, the subscriber's own events show where the subscription has begun or ended.
            var (first, end) = (turn[0].After, turn is [_, var off] ? off.Before + 1 : events.Count);
            while (first - 1 > turn[0].Before && seen.Contains(events[first - 1])) first--;
            while (turn is [_, var last] && end < last.After && seen.Contains(events[end])) end++;
            expected.AddRange(events[first..end]);
        }

        return Difference(viewer.Seen, expected);
    }

    private static string? ProblemOf(TopicState topic, IEnumerable<string> subscribers)
    {
        if (topic is not { Backlog.Count: 0, BacklogBytes: 0, Next: null })
            return $"its backlog has {topic.Backlog.Count} mailings and {topic.BacklogBytes} bytes, from '{topic.Next}' on";
        if (topic.Subscribers.FirstOrDefault(row => row.Value.Turns.Length != 1).Key is { } ended)
            return $"it keeps an ended subscription of {ended}";
        string[][] keys = [.. topic.Subscribers.Keys.Select(key => key.Split('/'))];
        return Difference(keys.Select(key => key[1]).Order(StringComparer.Ordinal), subscribers.Order(StringComparer.Ordinal))
            ?? Difference(
                topic.Audiences.Select(one => $"audience {one.Number} of {one.Count}").Order(StringComparer.Ordinal),
                keys.CountBy(key => key[0]).Select(one => $"audience {one.Key} of {one.Value}").Order(StringComparer.Ordinal));
    }
}
