using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>Something in a value that reading may not restore.</summary>
/// <param name="Why">What it is and what to do, as sentences.</param>
/// <param name="Content">A hash of it, which must be the same after reading.</param>
internal readonly record struct SerializationWarning(string Why, int Content = 0);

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
    private readonly List<(int Offset, int Tabs)> _marks = [];
    private readonly Utf8JsonWriter _writer;
    private Dictionary<SerializationWarning, int>? _warnings;
    private SerializationWarning? _sought;
    private object? _root;
    private bool _isState;

    /// <summary>The serializer does not count the levels within a <see cref="JsonElement"/>, but reading does.</summary>
    private JsonOutput(int maxDepth) => _writer = new Utf8JsonWriter(_bytes, new JsonWriterOptions { MaxDepth = maxDepth });

    /// <summary>Whether a state is being written, of which more must survive than of a message.</summary>
    public static bool IsState => _current is { _isState: true };

    /// <summary>Returns the JSON of a value, and how often each warning arose; null if none did.</summary>
    public static byte[] Write<T>(
        T value, JsonTypeInfo<T> json, bool isState, out Dictionary<SerializationWarning, int>? warnings) =>
        Write(value, json, isState, sought: null, out warnings);

    /// <summary>Returns the properties that lead to a warning, each after a dot. Only an exception learns them.</summary>
    public static string PathOf<T>(SerializationWarning warning, T value, JsonTypeInfo<T> json, bool isState)
    {
        try
        {
            Write(value, json, isState, warning, out _);
            return "";
        }
        catch (JsonException e)
        {
            return e.Path?[1..] ?? "";
        }
    }

    public static bool IsRoot(object value) => ReferenceEquals(_current?._root, value);

    public static void Report(SerializationWarning warning)
    {
        if (_current is not { } output) return;
        if (warning == output._sought) throw new JsonException();
        CollectionsMarshal.GetValueRefOrAddDefault(output._warnings ??= [], warning, out _)++;
    }

    /// <summary>Gives the collection that is written next a mark of <see cref="KeyComparison"/>.</summary>
    public static void Mark(int tabs) =>
        _current?._marks.Add(((int)_current._writer.BytesCommitted + _current._writer.BytesPending, tabs));

    private static byte[] Write<T>(
        T value, JsonTypeInfo<T> json, bool isState, SerializationWarning? sought,
        out Dictionary<SerializationWarning, int>? warnings)
    {
        var maxDepth = JsonContracts.MaxDepthOf(json.Options);
        var (outer, output) = (_current, _idle?._writer.Options.MaxDepth == maxDepth ? _idle : new JsonOutput(maxDepth));
        (_current, _idle) = (output, null);
        (output._isState, output._sought, output._root) = (isState, sought, typeof(T).IsValueType ? null : (object?)value);
        try
        {
            JsonSerializer.Serialize(output._writer, value, json);
            warnings = output._warnings;
            return output._marks.Count == 0 ? output._bytes.WrittenSpan.ToArray() : output.WithMarks();
        }
        finally
        {
            output._writer.Reset();
            output._bytes.ResetWrittenCount();
            output._marks.Clear();
            (output._warnings, output._root) = (null, null);
            (_current, _idle) = (outer, output._bytes.Capacity <= MaxIdleBytes ? output : null);
        }
    }

    private byte[] WithMarks()
    {
        var json = _bytes.WrittenSpan;
        var marked = new ArrayBufferWriter<byte>(json.Length + _marks.Sum(mark => mark.Tabs));
        var copied = 0;
        foreach (var (offset, tabs) in _marks)
        {
            // A program's converter may have written the collection elsewhere, and then no bracket follows.
            var bracket = offset < json.Length && json[offset] == ',' ? offset + 1 : offset;
            if (bracket < copied || bracket >= json.Length || json[bracket] is not ((byte)'[' or (byte)'{')) continue;
            marked.Write(json[copied..(bracket + 1)]);
            marked.GetSpan(tabs)[..tabs].Fill(KeyComparison.Tab);
            marked.Advance(tabs);
            copied = bracket + 1;
        }

        marked.Write(json[copied..]);
        return marked.WrittenSpan.ToArray();
    }
}
