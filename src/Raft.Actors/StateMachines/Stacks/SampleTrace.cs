using System.Text;

namespace Raft.Actors.Stacks;

/// <summary>
/// The stacks in a trace of <see cref="SampleSession"/>, which has version 4 of the NetTrace format. Microsoft's reader,
/// TraceEvent, would add 3.5 MB of assemblies and 10 MB of libraries for Windows to every service.
/// </summary>
internal sealed class SampleTrace
{
    public const string Profiler = "Microsoft-DotNETCore-SampleProfiler";

    private const string Rundown = "Microsoft-Windows-DotNETRuntimeRundown";
    private const int MethodEvent = 144;
    private const int MagicBytes = 32;
    private const int TraceObjectBytes = 48;
    private const byte BeginObject = 5;

    private readonly Dictionary<int, (string Provider, int Id)> _kinds = [];
    private readonly Dictionary<int, ulong[]> _stacks = [];
    private readonly List<(long Thread, ulong[] Stack)> _samples = [];
    private readonly List<(ulong Start, uint Size, string Name)> _methods = [];

    /// <exception cref="IOException">The trace is incomplete, or has another format.</exception>
    public SampleTrace(Stream trace)
    {
        using var reader = new BinaryReader(trace, Encoding.Unicode, leaveOpen: true);
        trace.Position = MagicBytes;
        while (reader.ReadByte() == BeginObject) ReadObject(reader);
    }

    /// <summary>For each thread its samples, the oldest first. A sample has the managed frames, the innermost first.</summary>
    public IEnumerable<string[][]> Threads
    {
        get
        {
            var names = _samples.SelectMany(sample => sample.Stack).Distinct().ToDictionary(address => address, NameAt);
            return _samples.GroupBy(sample => sample.Thread).Select(thread =>
                thread.Select(sample => sample.Stack.Select(address => names[address]).ToArray()).ToArray());
        }
    }

    [Flags]
    private enum Fields : byte
    {
        None = 0,
        Kind = 1,
        Capture = 2,
        Thread = 4,
        Stack = 8,
        Activity = 16,
        RelatedActivity = 32,
        Size = 128,
    }

    private static void Skip(BinaryReader reader, long bytes) => reader.BaseStream.Position += bytes;

    private static string ReadText(BinaryReader reader)
    {
        var text = new StringBuilder();
        while (reader.ReadUInt16() is not 0 and var unit) text.Append((char)unit);
        return text.ToString();
    }

    private string NameAt(ulong address) =>
        _methods.Find(method => address >= method.Start && address < method.Start + method.Size).Name ?? "(unknown)";

    private void ReadObject(BinaryReader reader)
    {
        // Its type is an object, too: two tags, two versions, a name, and the tag of its end.
        Skip(reader, 2 + (2 * sizeof(int)));
        var type = Encoding.ASCII.GetString(reader.ReadBytes(reader.ReadInt32()));
        Skip(reader, 1);
        var size = type == "Trace" ? TraceObjectBytes : reader.ReadUInt32();
        if (type != "Trace") Skip(reader, -reader.BaseStream.Position & 3);
        var end = reader.BaseStream.Position + size;
        if (type == "StackBlock") ReadStacks(reader);
        else if (type is "MetadataBlock" or "EventBlock") ReadEvents(reader, end, isMetadata: type == "MetadataBlock");
        reader.BaseStream.Position = end + 1;
    }

    private void ReadStacks(BinaryReader reader)
    {
        var (first, count) = (reader.ReadInt32(), reader.ReadInt32());
        for (var id = first; id < first + count; id++)
        {
            var stack = _stacks[id] = new ulong[reader.ReadInt32() / IntPtr.Size];
            for (var i = 0; i < stack.Length; i++)
                stack[i] = Environment.Is64BitProcess ? reader.ReadUInt64() : reader.ReadUInt32();
        }
    }

    /// <summary>The header of an event has only the fields that differ from those of the event before.</summary>
    private void ReadEvents(BinaryReader reader, long end, bool isMetadata)
    {
        const int GuidBytes = 16;
        Skip(reader, reader.ReadUInt16() - sizeof(ushort));
        var (kind, thread, stack, size) = (0, 0L, 0, 0u);
        while (reader.BaseStream.Position < end)
        {
            var fields = (Fields)reader.ReadByte();
            if (fields.HasFlag(Fields.Kind)) kind = reader.Read7BitEncodedInt();
            for (var i = 0; i < 3 && fields.HasFlag(Fields.Capture); i++) reader.Read7BitEncodedInt64();
            if (fields.HasFlag(Fields.Thread)) thread = reader.Read7BitEncodedInt64();
            if (fields.HasFlag(Fields.Stack)) stack = reader.Read7BitEncodedInt();
            _ = reader.Read7BitEncodedInt64(); // The time.
            if (fields.HasFlag(Fields.Activity)) Skip(reader, GuidBytes);
            if (fields.HasFlag(Fields.RelatedActivity)) Skip(reader, GuidBytes);
            if (fields.HasFlag(Fields.Size)) size = (uint)reader.Read7BitEncodedInt();
            var next = reader.BaseStream.Position + size;
            if (isMetadata) _kinds[reader.ReadInt32()] = (ReadText(reader), reader.ReadInt32());
            else if (_kinds[kind] is (Rundown, MethodEvent)) ReadMethod(reader);
            else if (_kinds[kind].Provider == Profiler && _stacks.TryGetValue(stack, out var frames))
                _samples.Add((thread, frames));
            reader.BaseStream.Position = next;
        }
    }

    private void ReadMethod(BinaryReader reader)
    {
        // The ids of the method and its module come first, and its token and flags before its names.
        Skip(reader, 2 * sizeof(long));
        var (start, size) = (reader.ReadUInt64(), reader.ReadUInt32());
        Skip(reader, 2 * sizeof(int));
        _methods.Add((start, size, $"{ReadText(reader)}.{ReadText(reader)}"));
    }
}
