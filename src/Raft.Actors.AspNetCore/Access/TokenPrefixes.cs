using System.Text;
using Raft.Actors.Tables;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>The prefixes to which a token can be limited. All tokens together must fit into the answer to one query.</summary>
internal static class TokenPrefixes
{
    public const string Rule = "1 to 16 prefixes, of at most 256 bytes together.";

    private const int MaxCount = 16;
    private const int MaxBytes = 256;

    /// <returns>Why a token with a role can't have these prefixes, as a sentence; null if it can.</returns>
    public static string? Problem(IReadOnlyList<string?> prefixes, Role role) =>
        role == Role.Admin ? "An administrator can read everything, so a token with prefixes needs the role read or write."
        : prefixes.Any(string.IsNullOrEmpty) ? "A prefix is empty. For all keys, create the token without prefixes."
        : prefixes.Count is 0 or > MaxCount || prefixes.Sum(prefix => Encoding.UTF8.GetByteCount(prefix!)) > MaxBytes
            ? $"A limited token has {Rule}"
        : !prefixes.All(prefix => RowKey.IsValidText(prefix!)) ? "A prefix is not valid Unicode."
        : prefixes.Any(prefix => prefix!.EndsWith('*')) ? "A prefix is not a pattern. Leave out the * at its end."
        : null;
}
