using System.Text;
using Raft.Actors.Catalog;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Keeps telling the processes that a recovery of the system group has left behind. They may only have been cut off, and have
/// forgotten this side since, so that nobody there would ever ask. The catalogue keeps their addresses until they have joined
/// (docs/design/group-recovery.md).
/// </summary>
internal sealed class LostProcesses(PlannerContext context)
{
    /// <summary>The first line of the note is the cluster for which it was written, and each other one a process.</summary>
    private const string Note = "(lost)";

    private const int IntervalsPerCall = 5;

    private TimeSpan _tellsAt;

    /// <summary>Returns the news of a recovered cluster, with the addresses of its voters.</summary>
    public static ClusterRecovers NewsOf(NodeStatus leader, IReadOnlyList<RaftMember> known) => new(
        leader.ClusterId, [.. known.Where(one => leader.Members.Any(voter => voter.NodeId == one.Id)).Select(one => $"{one}")]);

    /// <summary>Reads processes such as <c>n1=host:port</c>, and leaves out what is not one.</summary>
    public static IEnumerable<RaftMember> Parse(IEnumerable<string> texts) => texts.Select(TryParse).OfType<RaftMember>();

    /// <summary>Updates the note before the planner forgets a process, and tells those in it.</summary>
    /// <returns>Whether the note has changed.</returns>
    public async Task<bool> PursueAsync(ClusterStatus cluster)
    {
        if (cluster.Table is not { } table || cluster.System.ClusterId.Generation() == 0) return false;
        var (note, id) = (table.Notes.FirstOrDefault(one => one.Name == Note), cluster.System.ClusterId.Value);
        var lines = Encoding.UTF8.GetString((note?.Bytes ?? default).Span).Split('\n');
        var recent = lines[0] == id ? [] : context.Process.Known;
        RaftMember[] lost =
        [
            .. recent.Concat(Parse(lines.Skip(1))).DistinctBy(one => one.Id).Where(one => !cluster.Members.Contains(one.Id.Value))
                .Take(NodeDirectory.MaxNodes),
        ];
        if (context.Process.Now >= _tellsAt) Tell(lost, NewsOf(cluster.System, context.Process.Known));
        string[] next = [id, .. lost.Select(one => $"{one}")];
        if (next.SequenceEqual(lines)) return false;
        var changed = new StoredNote(Note, note?.Version ?? 0, Encoding.UTF8.GetBytes(string.Join('\n', next)));
        return (await context.SendAsync(new PlacementCommand { Note = changed }).ConfigureAwait(false)).Refused is null;
    }

    private static RaftMember? TryParse(string text)
    {
        try
        {
            return RaftMember.Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private void Tell(RaftMember[] lost, ClusterRecovers news)
    {
        _tellsAt = context.Process.Now + (IntervalsPerCall * context.Settings.PlacementInterval);
        foreach (var process in lost)
        {
            context.Process.Learn(process);
            context.Process.Tell(process.Id, news);
        }
    }
}
