using System.Security.Claims;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>The values of <see cref="IdempotencyKey.Owner"/>: hashes, so that all have one size.</summary>
internal static class KeyOwner
{
    /// <summary>A user who can't be told from others.</summary>
    public const string Unidentified = "";

    /// <summary>Returns the user on whose behalf the calling code runs. The request context of actors sets it, once.</summary>
    public static Func<string?> Current { get; set; } = static () => null;

    /// <summary>Each identity counts: a gateway may come before its user, and middleware may name no authentication.</summary>
    /// <returns>Null for an anonymous user.</returns>
    public static string? Of(ClaimsPrincipal? user) =>
        user?.Identities.Select(NameOf).OfType<string>().Distinct().Order(StringComparer.Ordinal).ToArray() is [_, ..] names
            ? Hash(string.Join('\0', names))
            : user?.Identities.Any(one => one.IsAuthenticated) == true ? Unidentified : null;

    public static string OfToken(string name) => Hash($"token {name}");

    public static string? IdOf(ClaimsIdentity identity) => IdClaimOf(identity)?.Value;

    /// <summary>Returns who has issued the identifier, or else the name; empty for the application itself.</summary>
    public static string IssuerOf(ClaimsIdentity identity)
    {
        var claim = IdClaimOf(identity) is { Value.Length: > 0 } id ? id : identity.FindFirst(identity.NameClaimType);
        return claim is null or { Issuer: ClaimsIdentity.DefaultIssuer } ? "" : claim.Issuer;
    }

    /// <summary>Roles and other claims can change between two logins, and so can the name of a user with an identifier.</summary>
    private static string? NameOf(ClaimsIdentity identity)
    {
        var issuer = IssuerOf(identity);
        return IdOf(identity) is { Length: > 0 } id ? $"id {issuer.Length} {issuer} {id}"
            : identity.Name is { Length: > 0 } name ? $"name {issuer.Length} {issuer} {name}"
            : null;
    }

    /// <summary>A token has <c>sub</c> in place of <see cref="ClaimTypes.NameIdentifier"/> unless claims are mapped.</summary>
    private static System.Security.Claims.Claim? IdClaimOf(ClaimsIdentity identity) =>
        identity.FindFirst(ClaimTypes.NameIdentifier) ?? identity.FindFirst("sub");

    private static string Hash(string owner) => Convert.ToBase64String(Digest.Of(Encoding.UTF8.GetBytes(owner)).ToBytes());
}
