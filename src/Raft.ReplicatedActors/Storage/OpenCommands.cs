using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The commands that a restore to this moment would have to finish (docs/design/archive.md).</summary>
internal sealed class OpenCommands
{
    /// <summary>At this size, handlers wait before their first call.</summary>
    private const int MaxBytes = 64 << 20;

    private readonly SortedDictionary<Guid, OpenCommand> _all = [];
    private long _bytes;

    public int Count => _all.Count;

    public bool IsFull => _bytes >= MaxBytes;

    public IEnumerable<OpenCommand> All => _all.Values;

    public bool Contains(ByteString id) => _all.ContainsKey(ReceivedMessages.IdOf(id));

    /// <summary>The first run's record stays, so that the next leader of a restored cluster resumes the command too.</summary>
    public void Add(OpenCommand command)
    {
        var id = ReceivedMessages.IdOf(command.Id);
        if (_all.Remove(id, out var first))
        {
            // An awaited command names its caller's term, and a former one is refused.
            var bytes = command.Key.Length == 0 ? command.Command : first.Command;
            _bytes -= first.Command.Length;
            command = new OpenCommand(first) { Revision = command.Revision, Command = bytes };
        }

        (_all[id], _bytes) = (command, _bytes + command.Command.Length);
    }

    public void Remove(ByteString id)
    {
        if (_all.Remove(ReceivedMessages.IdOf(id), out var command)) _bytes -= command.Command.Length;
    }

    public void Export(SnapshotHeader shared, SlotRange slots)
    {
        shared.OpenCommands.Add(All.Where(command => slots.Contains(command.Slot)));
        foreach (var command in shared.OpenCommands) Remove(command.Id);
    }

    public void Import(SnapshotHeader shared)
    {
        foreach (var command in shared.OpenCommands) Add(command);
    }

    public void Restore(SnapshotHeader header)
    {
        _all.Clear();
        _bytes = 0;
        Import(header);
    }
}
