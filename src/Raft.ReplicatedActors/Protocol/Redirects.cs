using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// A redirect travels as the reason of a refusal. So it costs no entry, no session or idempotency key remembers it, and a client
/// that can't follow it fails with a sentence instead of finding an empty actor.
/// </summary>
internal static class Redirects
{
    public const string Sentence =
        "The actors are now spread over further groups, which this client can't reach: upgrade it, or turn placement on.";

    private const string Prefix = $"{Sentence} Route: ";

    public static string Write(Redirect redirect) => Prefix + Convert.ToBase64String(redirect.ToByteArray());

    /// <returns>Null if the refusal has another reason.</returns>
    public static Redirect? Read(string reason) => reason.StartsWith(Prefix, StringComparison.Ordinal)
        ? Redirect.Parser.ParseFrom(Convert.FromBase64String(reason[Prefix.Length..]))
        : null;
}
