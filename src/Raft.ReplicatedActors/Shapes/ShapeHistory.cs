using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>Some recorded shapes, and what a type would misread of their data. It never changes, and is thread-safe.</summary>
/// <param name="shapes">The shapes, by their ids.</param>
internal sealed class ShapeHistory(ImmutableDictionary<ulong, NamedShape> shapes)
{
    /// <summary>Stands for the id of a shape that a sender has left out.</summary>
    public const ulong Untold = ulong.MaxValue;

    /// <summary>Senders can bring any number of shapes.</summary>
    private const int MaxComparisons = 1024;

    private readonly ConcurrentDictionary<(ulong Stored, ulong Reader), Comparison> _comparisons = new();
    private readonly ConcurrentDictionary<ulong, NamedShape?> _assumed = new();
    private readonly ConcurrentDictionary<ulong, NamedShape[]> _namesakes = new();
    private readonly ConcurrentDictionary<ulong, bool> _omitting = new();

    public static ShapeHistory Empty { get; } = new([]);

    public int Count => shapes.Count;

    /// <summary>All shapes, the oldest first.</summary>
    public IEnumerable<NamedShape> All => shapes.Values.OrderBy(shape => shape.Stored.Since).ThenBy(shape => shape.Id);

    public NamedShape? Find(ulong id) => shapes.GetValueOrDefault(id);

    public ShapeHistory With(NamedShape shape) => new(shapes.SetItem(shape.Id, shape));

    public ShapeHistory Without(ulong id) => new(shapes.Remove(id));

    /// <summary>Returns the shapes with some ids, and all others of their names.</summary>
    public IEnumerable<NamedShape> WithNamesakes(IEnumerable<ulong> ids) => ids.Distinct().Select(Find).OfType<NamedShape>()
        .SelectMany(shape => _namesakes.GetOrAdd(shape.Id, _ => [.. All.Where(shape.IsNamedLike)])).Distinct();

    /// <summary>Returns the shape that data of a name has if it was written without one; null if there is none.</summary>
    public NamedShape? AssumedFor(NamedShape named) => _assumed.GetOrAdd(
        named.Id,
        static (_, state) => state.Self.All.FirstOrDefault(one => one.Stored.IsAssumed && one.IsNamedLike(state.Named)),
        (Self: this, Named: named));

    /// <summary>Returns why a value would be misread, as a sentence; null if it is read as it was written.</summary>
    /// <param name="reader">The shape of the type that would read it.</param>
    /// <param name="value">The value.</param>
    /// <param name="id">The id of the shape that has written it; 0 for the assumed one.</param>
    /// <param name="text">That shape, if it came with the value.</param>
    public string? FindMisreading(NamedShape reader, ReadOnlyMemory<byte> value, ulong id, ByteString? text = null) =>
        WhyMisread(reader, value, id, text) is { } why ? reader.Misread(why) : null;

    /// <summary>Returns the same as a clause. It may run the program's code.</summary>
    /// <inheritdoc cref="FindMisreading" path="/param"/>
    public string? WhyMisread(NamedShape reader, ReadOnlyMemory<byte> value, ulong id, ByteString? text)
    {
        if (id == reader.Id && !MayHaveOmitted(reader))
            return reader.WriteBack is { Graph.MayAlter: true } own ? own.FindChangeOnce(value, IntactValues.OwnShape) : null;
        var stored = WriterOf(reader, id, text);
        var writer = id != 0 ? stored?.Shape : null;
        return Between(stored, reader, value)
            ?? reader.WriteBack?.FindChangeOnce(value, id, writer, needsAll: id != 0 && stored is null && reader.IsCall);
    }

    /// <summary>Returns what the shapes alone say of a value. That runs none of the program's code.</summary>
    /// <inheritdoc cref="FindMisreading" path="/param"/>
    public string? FindMismatch(NamedShape reader, ReadOnlyMemory<byte> value, ulong id, ByteString text) =>
        Between(WriterOf(reader, id, text), reader, value) is { } why ? reader.Misread(why) : null;

    /// <summary>Returns a sentence for each thing that a type would misread in some values of a shape.</summary>
    public IEnumerable<string> Misreadings(NamedShape stored, NamedShape reader) =>
        stored.Id == reader.Id ? [] : Compare(stored, reader).Reasons.Select(reader.Misread);

    /// <summary>
    /// Returns why nothing may be written in a new shape, as a sentence; null if it may. While a member may have been renamed,
    /// data in the new shape would be held in turn after a rollback or a correction.
    /// </summary>
    public string? WhyUnsettled(NamedShape added, IReadOnlySet<ulong> inUse)
    {
        NamedShape[] earlier = [.. All.Where(other => other.Version == added.Version && other.IsNamedLike(added))];
        return earlier is [.., var last] && Compare(last, added).OpenRename is { } why
            && earlier.Any(other => inUse.Contains(other.Id) && Compare(other, added).OpenRename is not null)
                ? added.Misread(why)
                : null;
    }

    /// <inheritdoc cref="Comparison.Unread"/>
    public IReadOnlyList<string> Unread(NamedShape stored, NamedShape reader) =>
        stored.Id == reader.Id ? [] : Compare(stored, reader).Unread;

    private NamedShape? WriterOf(NamedShape reader, ulong id, ByteString? text) =>
        id == reader.Id ? reader
        : id == 0 ? shapes.Count == 0 ? null : AssumedFor(reader)
        : Find(id) ?? (text is { Length: > 0 } ? reader.WithText(id, text) : null);

    private string? Between(NamedShape? stored, NamedShape reader, ReadOnlyMemory<byte> value) =>
        stored is not null && stored.Id != reader.Id ? Compare(stored, reader).FindIn(value) : null;

    /// <summary>A program that no longer asks to omit values has the shape again in which release 0.5 has omitted them.</summary>
    private bool MayHaveOmitted(NamedShape reader) => shapes.Count > 0 && _omitting.GetOrAdd(
        reader.Id,
        static (_, state) => !state.Reader.Shape.WritesDefaults
            && state.Self.All.Any(one => one.IsNamedLike(state.Reader) && one.Shape.WritesDefaults),
        (Self: this, Reader: reader));

    private Comparison Compare(NamedShape stored, NamedShape reader)
    {
        if (_comparisons.TryGetValue((stored.Id, reader.Id), out var known)) return known;
        if (_comparisons.Count >= MaxComparisons) _comparisons.Clear();
        var since = Find(stored.Id)?.Stored.Since ?? long.MaxValue;
        var others = All.Where(other => other.Id != stored.Id && other.Version == reader.Version && other.IsNamedLike(reader))
            .Select(other => new OtherShape(other.Shape, other.Stored.Since > since, other.Stored.IsStrict));
        return _comparisons[(stored.Id, reader.Id)] = new Comparison(stored.Shape, reader.Shape, others, reader.IsCall);
    }
}
