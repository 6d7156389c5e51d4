using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Rows;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Travelling;

/// <summary>The state of a trip as the tables of a replica have it.</summary>
internal sealed record StoredTrip(
    WorkflowStatus Status, string? Reason, Guid Run, long PausedBy, string? Result, IReadOnlyList<HistoryEntry> History)
{
    private static readonly JsonSerializerOptions Json = new() { Converters = { new JsonStringEnumConverter() } };

    public bool HasEnded => Status >= WorkflowStatus.Done;

    public bool NeedsOperator => Status == WorkflowStatus.Paused && PausedBy == TripWorkload.FinalBuild;

    public bool IsCancelled => History.Any(entry => entry.Kind == EntryKind.Cancelled);

    /// <summary>The input of its current run.</summary>
    public Ticket Ticket => ValueOf<Ticket>(History[0].Value!);

    /// <summary>The notes that its earlier runs have received, and then those that this one has or could have.</summary>
    public IEnumerable<Note> Notes => Ticket.Heard.Concat(History
        .Where(entry => entry is { Kind: EntryKind.Signalled, Type: not StepType.Child })
        .Select(entry => ValueOf<Note>(entry.Value!)));

    public static StoredTrip Of(ActorStore store, ActorRecord record) =>
        JsonSerializer.Deserialize<StoredTrip>(RowPreview.Whole(record, store.Rows).Span, Json)!;

    /// <summary>Returns the ids and records of the trips of a group.</summary>
    public static IEnumerable<(string Id, ActorRecord Record)> In(ActorStore store) => store.Actors.All
        .Select(actor => (Key: ActorKey.Parse(actor.Key), actor.Record))
        .Where(actor => actor.Key.Kind == nameof(Trip)).Select(actor => (actor.Key.Name, actor.Record));

    public static Dictionary<string, StoredTrip> AllOf(IEnumerable<ActorStore> stores) =>
        stores.SelectMany(In, (store, trip) => (trip.Id, Of(store, trip.Record))).ToDictionary(StringComparer.Ordinal);

    public static T ValueOf<T>(string stored) => JsonSerializer.Deserialize<T>(WorkflowValues.JsonOf(stored), Json)!;

    public override string ToString() =>
        $"{Status}{(Reason is null ? "" : $" ({Reason})")} after {string.Join(", ", History.TakeLast(3).Select(Describe))}";

    private static string Describe(HistoryEntry entry) => entry.Step == 0 ? $"{entry.Kind}" : $"{entry.Kind} {entry.Step}";
}
