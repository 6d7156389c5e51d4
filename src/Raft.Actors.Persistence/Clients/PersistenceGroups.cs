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
    public const string Stem = "persistence";

    private readonly GroupClient[] _groups;
    private readonly Task?[] _openings;

    private PersistenceGroups(ActorSystem system)
    {
        if (!system.Settings.Config.HasPath($"{Journal}.groups"))
            throw new ConfigurationException("The Raft journal needs a call of WithRaftPersistence.");
        var names = Enumerable.Range(0, system.Settings.Config.GetInt($"{Journal}.groups")).Select(NameOf);
        _groups = [.. names.Select(name => new GroupClient(() => RaftGroups.Get(system).GetClient(name)))];
        _openings = new Task?[Count];
    }

    public int Count => _groups.Length;

    public SnapshotLoads Loads { get; } = new();

    /// <summary>Why this process must not use the groups; null if nothing is known.</summary>
    public string? Mismatch { get; private set; }

    public static PersistenceGroups Of(ActorSystem system) => system.GetOrAdd(own => new PersistenceGroups(own));

    public static string NameOf(int group) => $"{Stem}-{group}";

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
        if (Volatile.Read(ref _openings[number]) is not { IsCompletedSuccessfully: true })
            await Opening(number).ConfigureAwait(false);
        return _groups[number];
    }

    private Task Opening(int number)
    {
        lock (_openings)
        {
            if (_openings[number] is { IsFaulted: true } && Mismatch is null) _openings[number] = null;
            return _openings[number] ??= OpenAsync(number);
        }
    }

    /// <summary>The first group decides, before any other is touched. The others don't wait for each other.</summary>
    private async Task OpenAsync(int number)
    {
        if (number > 0) await Opening(0).ConfigureAwait(false);
        var open = new Operation { Open = Count };
        var stored = await _groups[number].SendAloneAsync(open, CancellationToken.None).ConfigureAwait(false);
        if (stored.Value == Count) return;
        Mismatch = $"WithRaftPersistence has Groups = {Count}, but the data was written with {stored.Value}. The number "
            + $"can't change: set Groups to {stored.Value}.";
        throw new RaftConfigurationException(Mismatch);
    }
}
