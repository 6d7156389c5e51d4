using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Gives actors the states of some lines, each by a command in its queue.</summary>
internal sealed class StateImporter(ActorCatalog catalog, Router router, ActorKind kind, ImportOptions options)
{
    private const int Parallel = 128;
    private const int MaxTransfers = 3;

    /// <summary>More than a command needs besides its state.</summary>
    private const int Overhead = 2048;

    public async Task<ImportResult> ImportAsync(IEnumerable<string> lines, CancellationToken stop)
    {
        if (kind.IsWorkflow)
            throw new ArgumentException($"{kind.Name} is a workflow, which can't go on from its state alone: restore a backup.");
        if (kind.TopicEvents is not null)
            throw new ArgumentException($"{kind.Name} is a topic, which can't go on from its state alone: restore a backup.");
        var (actors, stored) = (Read(lines), 0);
        if (options.IsDryRun) return new ImportResult(actors.Count, Stored: 0, Skipped: 0);
        await router.Count.RequireAsync(stop).ConfigureAwait(false);
        var bySize = actors.ToLookup(actor => IsLarge(actor.Value));
        foreach (var some in bySize[false].Chunk(Parallel).Concat(bySize[true].Chunk(1)))
        {
            var outcomes = await Task.WhenAll(some.Select(one => StoreAsync(one.Key, one.Value, stop))).ConfigureAwait(false);
            stored += outcomes.Count(outcome => outcome == ImportOutcome.Stored);
        }

        return new ImportResult(actors.Count, stored, actors.Count - stored);
    }

    /// <summary>Each element of a JSON array counts as a line.</summary>
    private static string[] Unwrapped(string[] lines)
    {
        if (Array.Find(lines, line => !string.IsNullOrWhiteSpace(line))?.TrimStart() is not ['[', ..]) return lines;
        try
        {
            using var json = JsonDocument.Parse(string.Join('\n', lines), new JsonDocumentOptions { MaxDepth = 1000 });
            return [.. json.RootElement.EnumerateArray().Select(element => element.GetRawText())];
        }
        catch (JsonException e)
        {
            throw new FormatException($"The input begins as a JSON array, but is not one: {e.Message}", e);
        }
    }

    private bool IsLarge(ReadOnlyMemory<byte> state) => state.Length + Overhead > router.MaxCommandBytes;

    private OrderedDictionary<string, ReadOnlyMemory<byte>> Read(IEnumerable<string> lines)
    {
        var (format, actors) = (new StateLines(catalog, kind), new OrderedDictionary<string, ReadOnlyMemory<byte>>());
        foreach (var (at, line) in Unwrapped([.. lines]).Index().Where(one => !string.IsNullOrWhiteSpace(one.Item)))
        {
            try
            {
                var (name, state) = format.Read(line);
                if (!actors.TryAdd(name, state)) throw new FormatException($"An earlier line has the name '{name}' too.");
            }
            catch (FormatException e)
            {
                throw new FormatException($"Line {options.FirstLine + at} can't be imported. {e.Message}", e);
            }
        }

        return actors;
    }

    private async Task<ImportOutcome> StoreAsync(string name, ReadOnlyMemory<byte> state, CancellationToken stop)
    {
        var import = new ImportedState { Shape = catalog.Shapes.StatesOf(kind).Current.Id, Replaces = options.Replaces };
        if (IsLarge(state)) import.Transfer = Entries.TransferIdOf(state.Span);
        else import.State = UnsafeByteOperations.UnsafeWrap(state);
        var (slot, command) = (catalog.SlotOf(kind.Name, name), catalog.NewCommand());
        command.Call = new Call { Kind = kind.Name, Name = name, Type = OwnHandler.Importing.Name };
        command.Call.Message = import.ToByteString();
        for (var attempt = 0; attempt < MaxTransfers; attempt++)
        {
            if (IsLarge(state)) await TransferAsync(slot, import.Transfer, state, stop).ConfigureAwait(false);
            var applied = await router.ProposeAsync(slot, command, key: null, stop).ConfigureAwait(false);
            var outcome = (ImportOutcome)Outcomes.ResultOf(applied.Result).Span[0];
            if (outcome != ImportOutcome.TransferLost) return outcome;
        }

        throw new RaftUnavailableException($"The large state of '{name}' did not reach its leader: import it again.");
    }

    private async Task TransferAsync(int slot, ByteString id, ReadOnlyMemory<byte> state, CancellationToken stop)
    {
        for (var offset = 0; offset < state.Length; offset += router.PartBytes)
        {
            var bytes = UnsafeByteOperations.UnsafeWrap(state.Slice(offset, Math.Min(router.PartBytes, state.Length - offset)));
            var part = new ActorQuery { Transfer = new() { Id = id, Length = state.Length, Offset = offset, Bytes = bytes } };
            await router.QueryAsync(slot, part.ToByteArray(), ReadConsistency.Linearizable, stop).ConfigureAwait(false);
        }
    }
}
