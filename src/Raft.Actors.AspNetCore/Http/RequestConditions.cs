using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// The headers of a conditional write (RFC 9110 §13.1): <c>If-Match</c> with revisions, bare or in quotes, or with <c>*</c>, and
/// <c>If-None-Match: *</c>. A condition that can't be honoured is rejected, never ignored.
/// </summary>
/// <param name="First">The condition of the first attempt.</param>
/// <param name="Allows">Whether another revision of the key will do, too; null if none will.</param>
internal readonly record struct RequestConditions(WriteCondition First, Func<long, bool>? Allows = null)
{
    private const int MaxAttempts = 16;

    /// <summary>Stands for any revision. No key has it, so the first attempt only finds the current one.</summary>
    private const long Any = long.MaxValue;

    /// <summary>Reads the conditions of a write.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mayCreate">Whether <c>If-None-Match: *</c> is allowed.</param>
    /// <exception cref="RequestProblemException">A header is invalid.</exception>
    public static RequestConditions Of(HttpRequest request, bool mayCreate)
    {
        var headers = request.Headers;
        var noneMatch = headers.IfNoneMatch;
        if (headers.IfMatch.Count > 0 && noneMatch.Count > 0)
            throw BadCondition("If-Match and If-None-Match are mutually exclusive. Use only one of them.");
        if (headers.IfMatch.Count > 0) return Matching(headers);
        if (noneMatch.Count == 0) return new(WriteCondition.None);
        if (!mayCreate) throw BadCondition("If-None-Match is allowed for PUT only. Use If-Match: REVISION here.");
        return noneMatch.ToString().Trim() == "*"
            ? new(WriteCondition.Absent)
            : throw BadCondition(
                $"If-None-Match is '{noneMatch}'. For a write it must be *, which creates the key and never replaces it.");
    }

    /// <summary>Puts bare revisions of a read in quotes; ASP.NET Core would ignore them.</summary>
    public static StringValues Quoted(StringValues header) => header.Count == 0
        ? header
        : string.Join(',', Tags(header).Select(tag => tag.All(char.IsAsciiDigit) ? $"\"{tag}\"" : tag));

    /// <summary>
    /// Writes under these conditions. A command compares one revision, as it does on nodes of every release. So a write for which
    /// several will do is repeated with the one that it found.
    /// </summary>
    /// <exception cref="RequestProblemException">Other writes of the key always came first.</exception>
    public Task<KeyValueWrite> WriteAsync(Func<WriteCondition, Task<KeyValueWrite>> write) =>
        Allows is null ? write(First) : WriteAsync(write, First, Allows);

    private static async Task<KeyValueWrite> WriteAsync(
        Func<WriteCondition, Task<KeyValueWrite>> write, WriteCondition condition, Func<long, bool> allows)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var result = await write(condition).ConfigureAwait(false);
            if (result.Outcome != WriteOutcome.ConditionFailed || !allows(result.Revision)) return result;
            condition = WriteCondition.Revision(result.Revision);
        }

        throw new RequestProblemException(
            StatusCodes.Status429TooManyRequests, "Overloaded", "Other writes keep changing the key. Nothing was done.");
    }

    private static RequestConditions Matching(IHeaderDictionary headers)
    {
        long[] revisions = Tags(headers.IfMatch) is ["*"] ? [Any] : [.. Tags(headers.IfMatch).Select(Revision).Distinct()];
        if (revisions is [not Any and var only]) return new(WriteCondition.Revision(only));
        if (headers.ContainsKey(ApiNames.IdempotencyKeyHeader))
            throw BadCondition(
                $"With {ApiNames.IdempotencyKeyHeader}, If-Match must be one revision. Read the key, and send its ETag.");
        return new(
            WriteCondition.Revision(revisions.Max()), found => found > 0 && (revisions is [Any] || revisions.Contains(found)));
    }

    private static string[] Tags(StringValues header) => header.ToString().Split(',', StringSplitOptions.TrimEntries);

    private static long Revision(string text)
    {
        var digits = text.Length > 2 && text[0] == '"' && text[^1] == '"' ? text[1..^1] : text;
        return long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) && revision > 0
            ? Math.Min(revision, Any - 1)
            : throw BadCondition(
                $"If-Match has '{text}'; it must have revisions, such as 12 or \"12\", or *. For a key that must not exist, use "
                + "If-None-Match: *.");
    }

    private static RequestProblemException BadCondition(string detail) =>
        RequestProblemException.BadRequest("Invalid condition", detail);
}
