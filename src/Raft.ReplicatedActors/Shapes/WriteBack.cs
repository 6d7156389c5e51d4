using System.Reflection;
using System.Text.Json;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// Reads a value as a type and writes it again. That shows what no shape does: a setter or constructor that alters what it gets,
/// and entries of a set that have become equal. It runs the program's code, on a copy. Thread-safe.
/// </summary>
/// <param name="codec">The program's codec, which is JSON.</param>
/// <param name="type">The type.</param>
internal sealed class WriteBack(StateCodec codec, Type type)
{
    public TypeGraph Graph => field ??= codec.GraphOf(type)!;

    private Func<ReadOnlyMemory<byte>, byte[]> Rewrite => field ??= typeof(StateCodec)
        .GetMethod(nameof(StateCodec.Rewrite), BindingFlags.Instance | BindingFlags.Public)!.MakeGenericMethod(type)
        .CreateDelegate<Func<ReadOnlyMemory<byte>, byte[]>>(codec);

    /// <summary>Does what <see cref="FindChange"/> does, unless the value has passed before or this process wrote it.</summary>
    /// <param name="value">The value.</param>
    /// <param name="id">The id of the shape that has written it.</param>
    /// <param name="omitting">That shape, if it may have omitted null and default values.</param>
    /// <param name="needsAll">Whether a member that the type lacks counts as a change.</param>
    public string? FindChangeOnce(ReadOnlyMemory<byte> value, ulong id, Shape? omitting = null, bool needsAll = false)
    {
        if (Graph.Intact.Contains(value.Span, id)) return null;
        if (Written(value) is not { } written) return null;
        var why = Compare(value, written, omitting, needsAll);
        if (why is null) Graph.Intact.Add(value.Span, id);
        return why;
    }

    /// <summary>Returns a clause for a member that would change; null for none, or if the reader will fail anyway.</summary>
    /// <inheritdoc cref="FindChangeOnce" path="/param"/>
    public string? FindChange(ReadOnlyMemory<byte> value, Shape? omitting = null) =>
        Written(value) is { } written ? Compare(value, written, omitting, needsAll: false) : null;

    private byte[]? Written(ReadOnlyMemory<byte> value)
    {
        try
        {
            return Rewrite(value);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            // Whoever reads or writes the value next meets the same exception, and reports it.
            return null;
        }
    }

    private string? Compare(ReadOnlyMemory<byte> value, byte[] written, Shape? omitting, bool needsAll)
    {
        if (value.Span.SequenceEqual(written)) return null;
        var options = new JsonDocumentOptions
        {
            MaxDepth = JsonContracts.MaxDepthOf(Graph.Contract.Options),
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        using JsonDocument before = JsonDocument.Parse(value, options), after = JsonDocument.Parse(written, options);
        var root = new ChangedMembers.Place(Graph.Root, omitting is null ? null : TypeInShape.RootOf(omitting), Owner: null);
        return new ChangedMembers(Graph.Root.Contracts, needsAll).Find(root, before.RootElement, after.RootElement);
    }
}
