using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Reading;

/// <summary>Reads the objects of a history as restores would, and compares them with their hashes. It writes nothing.</summary>
internal static class ArchiveVerification
{
    /// <summary>Reads what the last point of each generation needs, the newest first.</summary>
    /// <exception cref="InvalidDataException">An object is missing or damaged.</exception>
    public static async Task RunAsync(HistoryContents contents, RestorePlan newest, CancellationToken stop)
    {
        foreach (var generation in newest.Generations.Reverse())
        {
            try
            {
                var plan = await contents.FindInAsync(generation, generation.To, stop).ConfigureAwait(false);
                foreach (var end in plan.Point.Ends)
                    await plan.ReadBaseAsync(GroupId.Parse(end.Group), ReadAsync, stop).ConfigureAwait(false);
                await plan.ReadLogAsync(stop).LongCountAsync(stop).ConfigureAwait(false);
            }
            catch (InvalidDataException e)
            {
                // The service may have pruned it meanwhile.
                var (header, _) = await newest.History.ReadEndAsync(stop).ConfigureAwait(false);
                if (header.Generations.FirstOrDefault()?.Number > generation.Number) continue;
                throw generation == newest.Generations[^1] ? OfNewest(e) : OfEarlier(e.Message);
            }
        }

        if (contents.Problem is { } problem) throw OfEarlier(problem);

        static InvalidDataException OfNewest(InvalidDataException why) => new(
            $"{why.Message} Move a damaged object out of the archive: within ten minutes, the service begins new bases.",
            why);

        static InvalidDataException OfEarlier(string why) =>
            new($"The newest point can be restored, but some earlier backups are damaged until they expire. {why}");

        Task<(SnapshotBytes, Digest)> ReadAsync(SnapshotBytes header, Stream content) =>
            RaftBackup.ReadBytesAsync(content, header, _ => Task.CompletedTask, stop);
    }
}
