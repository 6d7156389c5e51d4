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

    /// <param name="search">The search.</param>
    /// <param name="kind">The kind of its actors.</param>
    /// <param name="last">The actor next to the page; null for the page at the end from which it goes.</param>
    /// <param name="isBackward">Whether the page is before that.</param>
    public static string After(SearchStates search, string kind, StateMatch? last, bool isBackward = false)
    {
        var place = new SearchStates { Kind = kind, After = last?.Found.Position ?? "", IsBackward = isBackward };
        place.IndexId = last?.Page.IndexId ?? "";
        var text = Base64Url.EncodeToString(place.ToByteArray());
        return CheckOf(search, text, isBackward) + text;
    }

    /// <exception cref="ArgumentException">It is not a continuation of such a search.</exception>
    public static SearchStates Resume(SearchStates search, string kind, string? continuation)
    {
        if (string.IsNullOrEmpty(continuation)) return search.Clone();
        var text = continuation[Math.Min(CheckLength, continuation.Length)..];
        return Base64Url.IsValid(text) && SearchStates.Parser.ParseOrNull(Base64Url.DecodeFromChars(text)) is { } place
            && continuation == CheckOf(search, text, place.IsBackward) + text && (place.Kind.Length == 0 || place.Kind == kind)
                ? new SearchStates(search) { After = place.After, IndexId = place.IndexId, IsBackward = place.IsBackward }
                : throw new ArgumentException("The continuation is not one of this search: pass what its last page returned.");
    }

    /// <summary>The bounds may differ from page to page, as those do that derive from the date.</summary>
    private static string CheckOf(SearchStates search, string place, bool isBackward)
    {
        var same = new SearchStates(search) { Kind = "", After = place, IndexId = "", Limit = 0, OmitsRows = false };
        same.IsBackward = isBackward;
        same.Bounds.Clear();
        return Base64Url.EncodeToString(XxHash3.Hash(same.ToByteArray()));
    }
}
