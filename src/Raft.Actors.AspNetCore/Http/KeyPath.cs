using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using System.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using static Raft.Actors.AspNetCore.Http.QueryParameters;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Reads the key from the URL: everything between <c>/kv/</c> and the query, percent-decoded once as UTF-8. So <c>a/b</c> and
/// <c>a%2Fb</c> are the same key, <c>a%252Fb</c> is <c>a%2Fb</c>, and trailing or repeated slashes belong to the key. The key
/// comes from the request line, because ASP.NET Core's path leaves <c>%2F</c> encoded and decodes <c>%252F</c> to the same.
/// </summary>
internal static partial class KeyPath
{
    /// <summary>The rule, for the documentation of the API.</summary>
    public const string Rule =
        "The key is everything after `/kv/`, percent-decoded once as UTF-8: `a/b` and `a%2Fb` are the same key, and trailing "
        + "or repeated slashes belong to it. `.` and `..` between slashes are rejected; encode such slashes as `%2F`. 1 to "
        + "1024 bytes.";

    /// <summary>Reads the key.</summary>
    /// <exception cref="RequestProblemException">The key is missing or invalid.</exception>
    public static string KeyOf(HttpRequest request)
    {
        var key = Read(request, "key");
        var bytes = Encoding.UTF8.GetByteCount(key);
        if (bytes > KeyValueStore.MaxKeyBytes)
            throw RequestProblemException.TooLarge(
                "Key too large", $"The key has {bytes} bytes. The limit is {KeyValueStore.MaxKeyBytes}.");
        return KeyValueStore.IsValidKey(key, out var problem) ? key : throw Bad("key", problem!);
    }

    /// <summary>Reads the name of a lock, by the same rule.</summary>
    /// <exception cref="RequestProblemException">The name is missing or invalid.</exception>
    public static string LockOf(HttpRequest request)
    {
        var name = Read(request, "name");
        return LockClient.IsValidName(name, out var problem) ? name : throw Bad("name", problem!);
    }

    /// <summary>Returns whether the path ends with a slash.</summary>
    public static bool EndsWithSlash(HttpRequest request) => RawPath(request).EndsWith('/');

    private static string Read(HttpRequest request, string what)
    {
        var path = RawPath(request);
        var before = Before(request);
        if (path.Length <= before.Length || !path.StartsWith(before, StringComparison.OrdinalIgnoreCase))
            throw Bad(
                what, $"The {what} is empty. Name a {(what == "key" ? what : "lock")}, as in {before}{what.ToUpperInvariant()}.");

        var encoded = path[before.Length..];
        if (encoded.AsSpan().ContainsAny('.', '%') && encoded.Split('/').Any(IsDots))
            throw Bad(what, $"A URL can't contain . or .. between two slashes. Encode the slashes of the {what} as %2F.");
        return Decode(encoded, what);
    }

    /// <summary>
    /// Returns the path before the key: the base path, if the request has it, and the route up to its parameter.
    /// </summary>
    private static string Before(HttpRequest request)
    {
        var route = ((RouteEndpoint)request.HttpContext.GetEndpoint()!).RoutePattern.RawText!;
        return $"{request.PathBase}{route[..route.IndexOf('{', StringComparison.Ordinal)]}";
    }

    private static string RawPath(HttpRequest request)
    {
        var target = request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var scheme = target.StartsWith('/') ? -1 : target.IndexOf("://", StringComparison.Ordinal);
        if (scheme >= 0 && target.IndexOf('/', scheme + 3) is var start and >= 0) target = target[start..];
        var query = target.IndexOf('?', StringComparison.Ordinal);
        return query < 0 ? target : target[..query];
    }

    private static bool IsDots(string segment) =>
        segment.Replace("%2e", ".", StringComparison.OrdinalIgnoreCase) is "." or "..";

    private static string Decode(string encoded, string what)
    {
        if (!encoded.Contains('%', StringComparison.Ordinal) && Ascii.IsValid(encoded)) return encoded;
        if (Undecodable().Match(encoded) is { Success: true } first)
            throw first.Value == "%"
                ? Bad(what, $"A % in the {what} is not followed by two hexadecimal digits. Encode the character % as %25.")
                : NotUtf8(what);

        // Only in a query does a plus stand for a space.
        var bytes = HttpUtility.UrlDecodeToBytes(encoded.Replace("+", "%2B", StringComparison.Ordinal));
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw NotUtf8(what);
    }

    [GeneratedRegex(@"[^\x00-\x7F]|%(?![0-9A-Fa-f]{2})")]
    private static partial Regex Undecodable();

    private static RequestProblemException NotUtf8(string what) =>
        Bad(what, $"The {what} is not valid UTF-8. Percent-encode its UTF-8 bytes.");
}
