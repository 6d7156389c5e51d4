using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Some sets and dictionaries enumerate in the order of their hashes, and those of strings differ in each process. Equal
/// arguments must have equal bytes, or another process could not repeat a call.
/// </summary>
internal static class HashOrder
{
    /// <summary>Whether a collection that hashes its keys has that order, and not that in which it was filled.</summary>
    public static bool IsOrderOf(object collection) => collection.GetType().Namespace
        is "System.Collections.Immutable" or "System.Collections.Frozen" or "System.Collections.Concurrent";

    /// <summary>Sorts the elements of the array or object with which some compact JSON begins, by their bytes.</summary>
    public static void Sort(Memory<byte> json)
    {
        var reader = new Utf8JsonReader(json.Span, new JsonReaderOptions { MaxDepth = int.MaxValue });
        var (elements, at) = (new List<byte[]>(), 0);
        reader.Read();
        while (reader.Read() && reader.CurrentDepth > 0)
        {
            var start = (int)reader.TokenStartIndex;
            if (elements.Count == 0) at = start;
            reader.Skip();
            elements.Add(json[start..(int)reader.BytesConsumed].ToArray());
        }

        elements.Sort(static (one, other) => one.SequenceCompareTo(other));
        for (var i = 0; i < elements.Count; i++)
        {
            if (i > 0) json.Span[at++] = (byte)',';
            elements[i].CopyTo(json[at..]);
            at += elements[i].Length;
        }
    }
}
