using System.IO.Hashing;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Sessions;

/// <summary>
/// A state machine decides only when it has applied what earlier leaders committed, and never a command of a session that it has
/// applied. Its decisions are the commands of its term: in their order, without a gap, each with the origin of its command.
/// </summary>
internal sealed class DecisionsFollowCommands() : Check("decisions follow commands", "docs/design/actors.md")
{
    private readonly Dictionary<Term, List<(object? Name, ulong Hash)>> _decided = [];
    private readonly Dictionary<Term, int> _inLog = [];
    private readonly Dictionary<object, LogIndex> _applied = [];
    private readonly Dictionary<NodeView, LogIndex> _lastCommands = [];
    private readonly SortedList<long, Term> _commands = [];
    private LogIndex _void = LogIndex.Zero;

    /// <inheritdoc/>
    public override void OnDeciding(ClusterView cluster, NodeView node, Term term, Proposal proposal)
    {
        Examine();
        var last = _lastCommands.GetValueOrDefault(node);
        for (var i = _commands.Count - 1; i >= 0 && _commands.Keys[i] > last.Value; i--)
        {
            if (_commands.Values[i] < term)
                throw Violated(
                    $"command {_commands.Keys[i]} of term {_commands.Values[i]} is applied",
                    $"{node} decides in term {term} on a state of index {last}");
        }

        if (CommandNames.NameOf(proposal.Origin) is { } name && _applied.TryGetValue(name, out var index) && index <= last)
            throw Violated($"{node} has applied command {name} at index {index}", "it decides it again");
    }

    /// <inheritdoc/>
    public override void OnDecided(NodeView node, Term term, CommandOrigin? origin, ReadOnlyMemory<byte> entry)
    {
        if (!_decided.TryGetValue(term, out var decided)) _decided.Add(term, decided = []);
        decided.Add((CommandNames.NameOf(origin), XxHash3.HashToUInt64(entry.Span)));
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var (node, term) = (change.Node, change.After.Term);
        if (!change.After.IsRunning) _lastCommands.Remove(node);
        if (change.After.Role != RaftRole.Leader || change.FirstChanged is not { } first || !node.Decides) return;
        foreach (var entry in node.Log.Range(first, change.After.LastIndex))
        {
            if (entry.Kind == EntryKind.Command && entry.Term == term) Compare(node, entry);
        }
    }

    /// <inheritdoc/>
    public override void OnVoid(LogIndex index) => _void = index;

    /// <inheritdoc/>
    public override void OnApplied(
        ClusterView cluster, NodeView node, LogIndex index, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        _lastCommands[node] = index;
        if (node.Log.TermAt(index) is not { } term) return;
        _commands[index.Value] = term;
        if (index != _void && node.Log[index].Origin is SessionCommand origin) _applied[CommandNames.NameOf(origin)!] = index;
    }

    /// <inheritdoc/>
    public override void OnRestored(ClusterView cluster, NodeView node, LogIndex lastCommand) =>
        _lastCommands[node] = lastCommand;

    private void Compare(NodeView node, LogEntry entry)
    {
        Examine();
        var number = _inLog[entry.Term] = _inLog.GetValueOrDefault(entry.Term) + 1;
        var decided = _decided.GetValueOrDefault(entry.Term) ?? [];
        var (name, hash) = (CommandNames.NameOf(entry.Origin), XxHash3.HashToUInt64(entry.Command.Span));
        var contradiction = $"entry {entry.Index} of {node}, command number {number} of that term, is {Text(name, hash)}";
        if (number > decided.Count) throw Violated($"term {entry.Term} has {decided.Count} decisions", contradiction);
        var expected = decided[number - 1];
        if (!Equals(expected.Name, name) || expected.Hash != hash)
            throw Violated($"decision {number} of term {entry.Term} is {Text(expected.Name, expected.Hash)}", contradiction);
    }

    private static string Text(object? name, ulong hash) => $"for command {name ?? "without a name"} and has hash {hash:x16}";
}
