using System.Security.Cryptography;
using System.Text;

namespace Raft.Actors.StateMachines.KeyValue.Access;

/// <summary>The secrets of API tokens. They have 256 random bits, so a hash without a salt protects them.</summary>
internal static class TokenSecret
{
    /// <summary>The prefix lets scanners find a secret that has leaked.</summary>
    private const string Prefix = "raft_";
    private const int Digits = 64;

#pragma warning disable RS0030 // A secret must not be repeatable.
    public static string New() => Prefix + RandomNumberGenerator.GetHexString(Digits, lowercase: true);
#pragma warning restore RS0030

    public static bool IsWellFormed(string text) =>
        text.Length == Prefix.Length + Digits && text.StartsWith(Prefix, StringComparison.Ordinal)
        && text.Skip(Prefix.Length).All(char.IsAsciiHexDigitLower);

    public static byte[] HashOf(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));
}
