using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.Collections;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// The JSON that this thread is writing. The callbacks of contracts get nothing but the value, so they report to it here.
/// </summary>
#pragma warning disable CA1001 // The writer owns nothing but the buffer, and serves its thread for good.
internal sealed class JsonOutput
#pragma warning restore CA1001
{
    private const int MaxIdleBytes = 256 * 1024;

    [ThreadStatic]
    private static JsonOutput? _current;

    [ThreadStatic]
    private static JsonOutput? _idle;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly List<(int Offset, int Tabs, bool IsSorted)> _marks = [];
    private readonly Utf8JsonWriter _writer;
    private bool _isInDoubt;
    private bool _hasOptionalFields;
    private bool _omitsComputed;
    private WrittenAs _purpose;

    /// <summary>The serializer does not count the levels within a <see cref="JsonElement"/>, but reading does.</summary>
    private JsonOutput(int maxDepth) =>
        _writer = new Utf8JsonWriter(new Limited(_bytes), new JsonWriterOptions { MaxDepth = maxDepth });

    /// <inheritdoc cref="AllFields.IsOptional"/>
    public static bool HasOptionalFields => _current is { _hasOptionalFields: true };

    /// <inheritdoc cref="ComputedMembers"/>
    public static bool OmitsComputed => _current is { _omitsComputed: true };

    /// <summary>What <see cref="LazyMembers"/> go by.</summary>
    public static WrittenAs Purpose => _current?._purpose ?? WrittenAs.Value;

    private int Offset => (int)_writer.BytesCommitted + _writer.BytesPending;

    /// <summary>The value has something that only a comparison can judge.</summary>
    public static void Doubt() => _current?._isInDoubt = true;

    /// <summary>Gives the collection that is written next a mark of <see cref="KeyComparison"/>.</summary>
    public static void Mark(int tabs) => _current?._marks.Add((_current.Offset, tabs, IsSorted: false));

    /// <summary>Frees the collection that is written next of its <see cref="HashOrder"/>.</summary>
    public static void Sort() => _current?._marks.Add((_current.Offset, Tabs: 0, IsSorted: true));

    public static byte[] Write<T>(
        T value, JsonTypeInfo<T> json, bool hasOptionalFields, out bool isInDoubt, WrittenAs purpose = WrittenAs.Value)
    {
        try
        {
            // A computed member may read all rows of a collection, and every command would pay for that.
            return Write(value, json, purpose, hasOptionalFields, RowScopes.OmitsComputed, out isInDoubt);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            return Write(value, json, purpose, hasOptionalFields, omitsComputed: true, out isInDoubt);
        }
    }

    /// <summary>Writes all fields of a value, and nothing that is computed.</summary>
    public static byte[] WriteFields<T>(T value, JsonTypeInfo<T> json) =>
        Write(value, json, WrittenAs.Hash, hasOptionalFields: true, omitsComputed: true, out _);

    private static byte[] Write<T>(
        T value, JsonTypeInfo<T> json, WrittenAs purpose, bool hasOptionalFields, bool omitsComputed, out bool isInDoubt)
    {
        var maxDepth = JsonContracts.MaxDepthOf(json.Options);
        var (outer, output) = (_current, _idle?._writer.Options.MaxDepth == maxDepth ? _idle : new JsonOutput(maxDepth));
        (_current, _idle, output._purpose) = (output, null, purpose);
        (output._hasOptionalFields, output._omitsComputed, output._isInDoubt) = (hasOptionalFields, omitsComputed, false);
        try
        {
            JsonSerializer.Serialize(output._writer, value, json);
            isInDoubt = output._isInDoubt;
            return output._marks.Count == 0 ? output._bytes.WrittenSpan.ToArray() : output.WithMarks();
        }
        finally
        {
            output._writer.Reset();
            output._bytes.ResetWrittenCount();
            output._marks.Clear();
            (_current, _idle) = (outer, output._bytes.Capacity <= MaxIdleBytes ? output : null);
        }
    }

    private byte[] WithMarks()
    {
        var json = _bytes.WrittenSpan;
        var marked = new ArrayBufferWriter<byte>(json.Length + _marks.Sum(mark => mark.Tabs));
        var (copied, sorted) = (0, new Stack<int>());
        foreach (var (offset, tabs, isSorted) in _marks)
        {
            // A program's converter may have written the collection elsewhere, and then no bracket follows.
            var bracket = offset < json.Length && json[offset] == ',' ? offset + 1 : offset;
            if (bracket < copied || bracket >= json.Length || json[bracket] is not ((byte)'[' or (byte)'{')) continue;
            if (isSorted)
            {
                sorted.Push(marked.WrittenCount + bracket - copied);
                continue;
            }

            marked.Write(json[copied..(bracket + 1)]);
            marked.GetSpan(tabs)[..tabs].Fill(KeyComparison.Tab);
            marked.Advance(tabs);
            copied = bracket + 1;
        }

        marked.Write(json[copied..]);
        var written = marked.WrittenSpan.ToArray();

        // The inner ones come first, so each is still in its place.
        foreach (var bracket in sorted) HashOrder.Sort(written.AsMemory(bracket));
        return written;
    }

    /// <summary>Refuses a value before its buffer is allocated. The writer asks for three bytes for each character.</summary>
    private sealed class Limited(ArrayBufferWriter<byte> bytes) : IBufferWriter<byte>
    {
        public void Advance(int count) => bytes.Advance(count);

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            if (sizeHint > bytes.FreeCapacity && bytes.WrittenCount + (sizeHint / 3L) is > MaxIdleBytes and var least)
                (RunningHandler.Current as ILimitsValues)?.RequireRoom(least);
            return bytes.GetMemory(sizeHint);
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }
}

/// <summary>A handler, whose process may be too small for a value.</summary>
internal interface ILimitsValues
{
    /// <exception cref="ActorDefinitionException">JSON of this size is too large.</exception>
    void RequireRoom(long bytes);
}

/// <summary>What some JSON is written for.</summary>
internal enum WrittenAs
{
    Value,
    Arguments,
    State,
    Hash,
}
