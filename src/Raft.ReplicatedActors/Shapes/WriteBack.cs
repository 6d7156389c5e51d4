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
/// <param name="isReadOnce">Whether only one handler reads a value, which may then draw the members that it lacks.</param>
internal sealed class WriteBack(StateCodec codec, Type type, bool isReadOnce = false)
{
    public TypeGraph Graph => field ??= codec.GraphOf(type)!;

    private DrawnMembers Drawn => field ??= new DrawnMembers(codec);

    private WriteBack WithoutHooks => field ??= new WriteBack(codec.WithoutHooks, type);

    private Func<ReadOnlyMemory<byte>, byte[]> Rewrite => field ??= OfCodec(nameof(StateCodec.Rewrite));

    private Func<ReadOnlyMemory<byte>, byte[]> RewriteWhole => field ??= OfCodec(nameof(StateCodec.RewriteWhole));

    /// <summary>Does what <see cref="FindChange"/> does, unless the value has passed before or this process wrote it.</summary>
    /// <param name="value">The value.</param>
    /// <param name="id">The id of the shape that has written it.</param>
    /// <param name="writer">That shape; null if it is not known, or is that of the type.</param>
    /// <param name="needsAll">Whether a member that the type lacks counts as a change.</param>
    public string? FindChangeOnce(ReadOnlyMemory<byte> value, ulong id, Shape? writer = null, bool needsAll = false)
    {
        if (Graph.Intact.Contains(value.Span, id)) return null;
        if (Written(value) is not { } written) return null;
        var why = Judge(value, written, writer, needsAll, isReadOnce ? null : Drawn);
        if (why is null) Graph.Intact.Add(value.Span, id);
        return why;
    }

    /// <summary>Returns a clause for a member that would change; null for none, or if the reader will fail anyway.</summary>
    /// <remarks>The value is stored as it is read, so the members that it lacks may get any value.</remarks>
    /// <inheritdoc cref="FindChangeOnce" path="/param"/>
    public string? FindChange(ReadOnlyMemory<byte> value, Shape? writer = null) =>
        Written(value) is { } written ? Judge(value, written, writer, needsAll: false, drawn: null) : null;

    /// <summary>Does the same for JSON from outside, which may have data where the type only computes a member.</summary>
    /// <param name="value">The value.</param>
    /// <param name="isSteady">Whether the getter of such a member always gives the same for one value.</param>
    public string? FindLoss(ReadOnlyMemory<byte> value, Func<MethodInfo, bool> isSteady)
    {
        var changes = new ChangedMembers(Graph.Root.Contracts, needsAll: false, drawn: null, skipsHooks: true, keepsOrder: true)
        {
            IsSteady = isSteady,
        };
        return FindChange(value)
            ?? (UserCode.OrDefault(() => RewriteWhole(value)) is { } written ? Compare(value, written, null, changes) : null);
    }

    private Func<ReadOnlyMemory<byte>, byte[]> OfCodec(string method) => typeof(StateCodec)
        .GetMethod(method, BindingFlags.Instance | BindingFlags.Public)!.MakeGenericMethod(type)
        .CreateDelegate<Func<ReadOnlyMemory<byte>, byte[]>>(codec);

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

    /// <summary>A hook changes its object on purpose, so a change there counts only if it also happens without hooks.</summary>
    private string? Judge(ReadOnlyMemory<byte> value, byte[] written, Shape? writer, bool needsAll, DrawnMembers? drawn)
    {
        string? Find(byte[] again, bool skipsHooks) => value.Span.SequenceEqual(again)
            ? null
            : Compare(value, again, writer, new(Graph.Root.Contracts, needsAll, drawn, skipsHooks, keepsOrder: !isReadOnce));
        return Find(written, skipsHooks: true)
            ?? (Graph.HasHooks && Find(written, skipsHooks: false) is not null && WithoutHooks.Written(value) is { } bare
                ? Find(bare, skipsHooks: false)
                : null);
    }

    private string? Compare(ReadOnlyMemory<byte> value, byte[] written, Shape? writer, ChangedMembers changes)
    {
        var options = new JsonDocumentOptions
        {
            MaxDepth = JsonContracts.MaxDepthOf(Graph.Contract.Options),
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        using JsonDocument before = JsonDocument.Parse(value, options), after = JsonDocument.Parse(written, options);
        var root = new ChangedMembers.Place(Graph.Root, writer is null ? null : TypeInShape.RootOf(writer), Owner: null);
        return changes.Find(root, before.RootElement, after.RootElement);
    }
}
