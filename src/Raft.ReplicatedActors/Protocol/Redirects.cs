using Google.Protobuf;
using Raft.Actors.Clients;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// A redirect is a field of a refusal. So it costs no entry, no session or idempotency key remembers it, and a client that can't
/// follow it fails with a sentence instead of finding an empty actor.
/// </summary>
internal static class Redirects
{
    public const string Sentence =
        "The actors are now spread over further groups, which this client can't reach: upgrade it, or turn placement on.";

    /// <summary>Refuses a command or a query with a redirect.</summary>
    public static void Send(Redirect redirect, Action<string, byte[]> refuse) => refuse(Sentence, redirect.ToByteArray());

    /// <returns>Null if the refusal has another reason.</returns>
    public static Redirect? Of(RequestRefusedException refusal) =>
        refusal.Redirect is { } bytes ? Redirect.Parser.ParseFrom(bytes) : null;
}
