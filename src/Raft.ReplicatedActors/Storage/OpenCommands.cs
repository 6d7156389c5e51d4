using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The commands that release 0.5 has noted as under way. The first leader that keeps records finishes them.</summary>
internal sealed class OpenCommands
{
    private readonly SortedDictionary<Guid, OpenCommand> _all = [];

    public int Count => _all.Count;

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
            command = new OpenCommand(first) { Revision = command.Revision, Command = bytes };
        }

        _all[id] = command;
    }

    public void Remove(ByteString id) => _all.Remove(ReceivedMessages.IdOf(id));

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
        Import(header);
    }
}
