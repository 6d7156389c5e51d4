using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Remote.Security;

/// <summary>Reads certificates and keys as other tools save them, and says what a file lacks.</summary>
internal static class PemFile
{
    private const int MaxBytes = 1024 * 1024;

    /// <summary>Returns the content of a file as PEM. A single certificate may be DER.</summary>
    /// <exception cref="CryptographicException">It is neither.</exception>
    public static string Read(string path)
    {
        var name = Path.GetFileName(path);
        if (new FileInfo(path).Length > MaxBytes) throw new CryptographicException($"{name} has more than {MaxBytes} bytes.");
        var text = File.ReadAllText(path);
        if (string.IsNullOrWhiteSpace(text) || text.Contains("-----BEGIN ", StringComparison.Ordinal)) return text;
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(path);
            return $"{certificate.ExportCertificatePem()}\n";
        }
        catch (CryptographicException e)
        {
            throw new CryptographicException($"{name} is not PEM. Convert PKCS #12 with openssl pkcs12 -noenc.", e);
        }
    }

    /// <summary>Returns the certificate to which the key belongs, with the key, and the others. Any order will do.</summary>
    /// <exception cref="CryptographicException">The text has no such certificate.</exception>
    public static (X509Certificate2 Own, X509Certificate2[] Others) WithKey(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        foreach (var certificate in all)
        {
            if (TryAddKey(certificate, pem) is { } own) return (own, [.. all.Where(other => !other.Equals(certificate))]);
        }

        bool Has(string text) => pem.Contains(text, StringComparison.Ordinal);
        throw new CryptographicException(
            all.Count == 0 ? "It has no certificate."
            : Has("BEGIN ENCRYPTED") || Has(",ENCRYPTED") ? "Its key is encrypted. Remove the password with openssl pkey."
            : Has("PRIVATE KEY-----") ? "The key does not belong to the certificate, or is neither RSA nor ECDSA."
            : "It has no private key.");
    }

    private static X509Certificate2? TryAddKey(X509Certificate2 certificate, string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), pem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }
}
