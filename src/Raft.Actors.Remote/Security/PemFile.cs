using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Remote.Security;

/// <summary>Reads certificates and keys, and says what a file lacks, which the errors of .NET leave open.</summary>
internal static class PemFile
{
    private const int MaxBytes = 1024 * 1024;

    /// <exception cref="CryptographicException">The file is neither empty nor PEM.</exception>
    public static string Read(string path)
    {
        var name = Path.GetFileName(path);
        if (new FileInfo(path).Length > MaxBytes) throw new CryptographicException($"{name} has more than {MaxBytes} bytes.");

        // Such files are joined with cat, and .NET skips a block that follows a byte order mark.
        var text = File.ReadAllText(path).Replace('\uFEFF', '\n');
        return string.IsNullOrWhiteSpace(text) || text.Contains("-----BEGIN ", StringComparison.Ordinal)
            ? text
            : throw new CryptographicException(
                $"{name} is not PEM. Convert DER with openssl x509 -inform DER, and PKCS #12 with openssl pkcs12 -noenc.");
    }

    /// <summary>Returns the first certificate with its key, and the others.</summary>
    /// <exception cref="CryptographicException">The text has no certificate, or not the key of the first one.</exception>
    public static (X509Certificate2 Own, X509Certificate2[] Others) WithKey(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        try
        {
            return (X509Certificate2.CreateFromPem(pem, pem), [.. all.Skip(1)]);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            bool Has(string text) => pem.Contains(text, StringComparison.Ordinal);
            throw new CryptographicException(
                all.Count == 0 ? "It has no certificate."
                : Has("BEGIN ENCRYPTED") || Has(",ENCRYPTED") ? "Its key is encrypted. Remove the password with openssl pkey."
                : !Has("PRIVATE KEY-----") ? "It has no private key."
                : "The key does not belong to the first certificate, or is neither RSA nor ECDSA. Put the CAs last.",
                e);
        }
    }
}
