using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>The groups over which an ActorSystem spreads its persistence ids. Thread-safe.</summary>
internal sealed class PersistenceGroups : IExtension
{
    public const string Journal = "akka.persistence.journal.raft";
    public const string SnapshotStore = "akka.persistence.snapshot-store.raft";

    private readonly GroupClient[] _groups;
    private readonly Lock _gate = new();
    private volatile Task? _opening;

    private PersistenceGroups(ActorSystem system) => _groups =
    [
        .. Enumerable.Range(0, system.Settings.Config.GetInt($"{Journal}.groups")).Select(NameOf)
            .Select(name => new GroupClient(() => RaftGroups.Get(system).GetClient(name))),
    ];

    public int Count => _groups.Length;

    /// <summary>Why this process must not use the groups; null if nothing is known.</summary>
    public string? Mismatch { get; private set; }

    public static PersistenceGroups Of(ActorSystem system) => system.GetOrAdd(own => own.Settings.Config.HasPath($"{Journal}.groups")
        ? new PersistenceGroups(own)
        : throw new ConfigurationException("The Raft journal needs a call of WithRaftPersistence."));

    public static string NameOf(int group) => $"persistence-{group}";

    /// <summary>This is a stored format.</summary>
    /// <exception cref="ArgumentException">The id is not valid Unicode, so no group can have it.</exception>
    public static int NumberOf(string persistenceId, int groups)
    {
        Payloads.RequireUnicode(persistenceId, "The persistence id");
        return groups == 1 ? 0 : (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(persistenceId)) % (uint)groups);
    }

    public ValueTask<GroupClient> GetAsync(string persistenceId) => GetAsync(NumberOf(persistenceId, Count));

    /// <summary>Returns a group once the number of groups is confirmed: in a wrong group, an actor would look new.</summary>
    /// <exception cref="RaftConfigurationException">The data has another number of groups.</exception>
    public async ValueTask<GroupClient> GetAsync(int number)
    {
        if (_opening is not { IsCompletedSuccessfully: true }) await Opening().ConfigureAwait(false);
        return _groups[number];
    }

    private Task Opening()
    {
        lock (_gate) return _opening is null || (_opening.IsFaulted && Mismatch is null) ? _opening = OpenAsync() : _opening;
    }

    /// <summary>The first group decides, before any other is touched.</summary>
    private async Task OpenAsync()
    {
        foreach (var group in _groups)
        {
            var stored = await group.SendAloneAsync(new Operation { Open = Count }, CancellationToken.None).ConfigureAwait(false);
            if (stored.Value == Count) continue;
            Mismatch = $"WithRaftPersistence has Groups = {Count}, but the data was written with {stored.Value}. The number "
                + $"can't change: set Groups to {stored.Value}.";
            throw new RaftConfigurationException(Mismatch);
        }
    }
}
