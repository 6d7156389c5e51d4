using System.Buffers.Text;
using System.IO.Hashing;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>The place at which a search goes on, as a text for URLs. No node keeps anything for it.</summary>
internal static class Continuations
{
    private const int CheckLength = 11;

    public static string After(SearchStates search, StateMatch last)
    {
        var place = Base64Url.EncodeToString(
            new SearchStates { After = last.Found.Position, IndexId = last.Page.IndexId }.ToByteArray());
        return CheckOf(search, place) + place;
    }

    /// <exception cref="ArgumentException">It is not a continuation of such a search.</exception>
    public static SearchStates Resume(SearchStates search, string? continuation)
    {
        if (string.IsNullOrEmpty(continuation)) return search.Clone();
        var text = continuation[Math.Min(CheckLength, continuation.Length)..];
        return continuation == CheckOf(search, text) + text && Base64Url.IsValid(text)
            && SearchStates.Parser.ParseOrNull(Base64Url.DecodeFromChars(text)) is { } place
                ? new SearchStates(search) { After = place.After, IndexId = place.IndexId }
                : throw new ArgumentException("The continuation is not one of this search: pass what its last page returned.");
    }

    /// <summary>The bounds may differ from page to page, as those do that derive from the date.</summary>
    private static string CheckOf(SearchStates search, string place)
    {
        var same = new SearchStates(search) { Kind = "", After = place, IndexId = "", Limit = 0, OmitsRows = false };
        same.Bounds.Clear();
        return Base64Url.EncodeToString(XxHash3.Hash(same.ToByteArray()));
    }
}
