using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Finds out through the store which processes of a service run, and whether they have data. It needs neither a leader nor their
/// addresses, so it also finds a lone survivor, and the old container beside its replacement. A call is an empty object, and each
/// answer is another whose name continues that of the call.
/// </summary>
internal sealed class RollCall(IArchivedService service, Bucket bucket)
{
    private const int MaxObjects = 1000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinWait = 3 * Interval;
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(5);

    private readonly string _own = $"{ObjectNames.Calls}{service.NewTag():x16}";

    /// <summary>Since when each object is there, by this process's clock.</summary>
    private Dictionary<string, TimeSpan> _seen = [];

    /// <summary>Answers the calls of other processes, until the token is cancelled.</summary>
    /// <param name="hasData">Returns whether this process has data or is about to; null to stay silent.</param>
    /// <param name="stop">Ends it.</param>
    public async Task ListenAsync(Func<Task<bool?>> hasData, CancellationToken stop)
    {
        while (true)
        {
            // The archiver reports a store that fails.
            await AnswerAsync(hasData, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await service.PauseAsync(Interval, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until all other members have said that they are empty, or any process that it is not.</summary>
    /// <returns>The name of a process with data; null if there is none.</returns>
    /// <exception cref="IOException">The store has failed, or a member stays silent.</exception>
    public async Task<string?> CallAsync(IReadOnlyList<NodeId> others, CancellationToken stop)
    {
        await bucket.Plain.CreateAsync(_own, [], stop).ConfigureAwait(false);
        for (var began = service.Now; ; await service.PauseAsync(Interval / 5, stop).ConfigureAwait(false))
        {
            var (waited, names) = (service.Now - began, await ListAsync(stop).ConfigureAwait(false));
            if (!names.Contains(_own)) throw new IOException("Its call was deleted, and maybe an answer. Start it again.");

            // Another caller deletes the bell when it has finished.
            if (!names.Contains(ObjectNames.Bell))
                await bucket.Plain.CreateAsync(ObjectNames.Bell, [], stop).ConfigureAwait(false);
            var start = AnswerOf(_own, hasData: true, node: "");
            var alive = names.Find(name => name.StartsWith(start, StringComparison.Ordinal))?[start.Length..];
            NodeId[] silent = [.. others.Where(node => !names.Contains(AnswerOf(_own, hasData: false, node.Value)))];
            if (alive is null && waited < (silent.Length == 0 ? MinWait : MaxWait)) continue;

            foreach (var name in names.Where(name => name.StartsWith(_own, StringComparison.Ordinal)).Append(ObjectNames.Bell))
                await bucket.DeleteAsync(name, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return alive is not null || silent.Length == 0 ? alive : throw new IOException(
                $"{string.Join(" and ", silent)} did not answer, and may have data. Start all members with the same settings.");
        }
    }

    private static string AnswerOf(string call, bool hasData, string node) => $"{call}.{(hasData ? "data" : "empty")}.{node}";

    private ValueTask<List<string>> ListAsync(CancellationToken stop) =>
        bucket.ListAsync(ObjectNames.Calls, stop).Select(one => one.Name).Where(ObjectNames.IsOfCall).ToListAsync(stop);

    private async Task AnswerAsync(Func<Task<bool?>> hasData, CancellationToken stop)
    {
        if (await hasData().ConfigureAwait(false) is not { } has) return;
        if (!await bucket.HasAsync(ObjectNames.Bell, stop).ConfigureAwait(false)) return;
        var names = await ListAsync(stop).ConfigureAwait(false);
        _seen = names.ToDictionary(name => name, name => _seen.GetValueOrDefault(name, service.Now));
        var calls = names.Where(name => names.Count <= MaxObjects && name.Length == _own.Length && name != _own);
        foreach (var answer in calls.Select(call => AnswerOf(call, has, service.Self.Value)).Except(names))
            await bucket.Plain.CreateAsync(answer, [], stop).ConfigureAwait(false);

        // A caller that has crashed leaves its objects. A call goes before its answers, so one that was only paused notices.
        // The storage may keep them, and is then asked again much later.
        var stale = names.FindAll(name => names.Count > MaxObjects || service.Now - _seen[name] > 2 * MaxWait);
        foreach (var name in stale.Where(name => name != ObjectNames.Bell || stale.Count == names.Count))
        {
            _seen.Remove(name);
            await bucket.DeleteAsync(name, stop).ConfigureAwait(false);
        }
    }
}
