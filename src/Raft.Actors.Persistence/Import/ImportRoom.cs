using Akka.Actor;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>Adds up what an import has yet to copy, and checks that the nodes have room for it.</summary>
internal sealed class ImportRoom(ActorSystem system, PersistenceGroups groups, ImportLimits limits)
{
    private const long Megabyte = 1_000_000;

    /// <summary>The records of an actor, its survey and summary, and their places in tables, without its id.</summary>
    private const int BytesPerActor = 600;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    private readonly long[] _needed = new long[groups.Count];
    private (int Count, long Bytes) _actors;
    private long _kept;

    /// <summary>The size of all that is to be copied, in megabytes.</summary>
    public long Megabytes => RoundedUp(_needed.Sum());

    /// <summary>Counts an event. Thread-safe.</summary>
    public void Add(Append append) =>
        Add(append.PersistenceId, Limits.SizeOfRow(append.PersistenceId, append.Events[0].CalculateSize()));

    /// <summary>Counts bytes of an actor. Thread-safe.</summary>
    public void Add(string id, long bytes) => Interlocked.Add(ref _needed[PersistenceGroups.NumberOf(id, groups.Count)], bytes);

    /// <summary>Counts another actor.</summary>
    /// <exception cref="InvalidOperationException">The import can't keep track of so many.</exception>
    public void RequireMemoryFor(string id)
    {
        _actors = (_actors.Count + 1, _actors.Bytes + BytesPerActor + (2 * sizeof(char) * id.Length));
        if (_actors.Bytes > limits.MemoryBytes)
            throw new InvalidOperationException(
                $"This process has too little memory to import more than {_actors.Count - 1} actors. Give it more, and run the "
                + "import again.");
    }

    /// <summary>Takes memory that only makes the import faster, up to half of what the actors leave. Thread-safe.</summary>
    public bool TryKeep(long bytes) => Interlocked.Add(ref _kept, bytes) <= (limits.MemoryBytes - _actors.Bytes) / 2;

    /// <summary>Checks the quota of each member that answers, and the free space of this process's disk.</summary>
    /// <exception cref="InvalidOperationException">There is no room.</exception>
    public async Task RequireAsync(CancellationToken token)
    {
        var (raft, onDisk) = (RaftGroups.Get(system), new Dictionary<NodeId, long>());
        foreach (var (number, needed) in _needed.Index().Where(group => group.Item > 0))
        {
            var name = PersistenceGroups.NameOf(number);
            var members = await raft.Reach(name).GetClusterAsync(StatusTimeout, token).ConfigureAwait(false);
            foreach (var status in members.Select(member => member.Status).OfType<NodeStatus>())
            {
                var all = onDisk[status.NodeId] = onDisk.GetValueOrDefault(status.NodeId) + needed;
                if (status.Room is { IsShared: true } shared && all > shared.Bytes)
                    throw Refusal(all, $"the quota of {status.NodeId} leaves", shared.Bytes, "Enlarge its disk");
                if (status.Room is { IsShared: false } own && needed > own.Bytes)
                    throw Refusal(needed, $"the quota of {name} leaves", own.Bytes, "Raise raft.max-state-bytes");
            }
        }

        if (JournalSetup.FolderOf(system) is not { } folder || !Directory.Exists(folder)) return;
        var (here, free) = (onDisk.GetValueOrDefault(raft.Self), new DriveInfo(folder).AvailableFreeSpace);
        if (here > free) throw Refusal(here, $"the disk of {folder} has", free, "Enlarge it");
    }

    private static long RoundedUp(long bytes) => (bytes + Megabyte - 1) / Megabyte;

    private static InvalidOperationException Refusal(long needed, string limit, long room, string advice) => new(
        $"The import needs at least {RoundedUp(needed)} MB, but {limit} room for {room / Megabyte} MB. {advice}, and run the "
        + "import again.");
}
