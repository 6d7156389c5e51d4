using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Remote.Security;

/// <summary>Creates certificates with P-256 keys. Each result is PEM: the certificate, then its key.</summary>
internal static class Certificates
{
    /// <summary>For how many days the certificate of a process is valid by default.</summary>
    public const int DefaultDays = 365;

    /// <summary>For how many days a CA is valid.</summary>
    public const int AuthorityDays = 3650;

    private const int SerialBytes = 16;

    /// <summary>A new certificate is also valid on machines whose clocks are behind.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    /// <summary>Each process is a TLS server and a TLS client (RFC 5280 §4.2.1.12).</summary>
    public static OidCollection Usages => [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")];

    /// <summary>Creates a CA. Its name is unique, so that two of them can be trusted at the same time.</summary>
    public static string NewAuthority(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Request($"Raft.Akka CA {RandomNumberGenerator.GetHexString(8)}", key, X509KeyUsageFlags.KeyCertSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        using var certificate = request.CreateSelfSigned(now - ClockSkew, now.AddDays(AuthorityDays));
        return Pem(certificate, key);
    }

    /// <summary>
    /// Creates the certificate of a process. It expires with the CA at the latest. For HTTPS, that of a node or a gateway also
    /// names loopback and the given hosts.
    /// </summary>
    /// <exception cref="CryptographicException">The text is no CA with its key, or the CA has expired.</exception>
    public static string Issue(string authority, PeerName name, DateTimeOffset now, int days = DefaultDays, params string[] hosts)
    {
        using var issuer = X509Certificate2.CreateFromPem(authority, authority);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Request(
            name.Name.Length > 0 ? name.Name : PeerName.TextOf(name.Kind), key, X509KeyUsageFlags.DigitalSignature);
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(name.ToString()));
        foreach (var host in name.ServesHttp ? hosts.Union(["localhost", "127.0.0.1", "::1"]) : [])
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(Usages, critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            issuer, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var from = now - ClockSkew > issuer.NotBefore ? now - ClockSkew : issuer.NotBefore;
        var to = now.AddDays(days) < issuer.NotAfter ? now.AddDays(days) : issuer.NotAfter;
        if (to <= now) throw new CryptographicException("The CA has expired. Replace it with raft cert rotate-ca.");
        using var certificate = request.Create(issuer, from, to, RandomNumberGenerator.GetBytes(SerialBytes));
        return Pem(certificate, key);
    }

    /// <summary>Returns a certificate without its key.</summary>
    /// <exception cref="CryptographicException">The text has no certificate.</exception>
    public static string WithoutKey(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return $"{certificate.ExportCertificatePem()}\n";
    }

    private static CertificateRequest Request(string commonName, ECDsa key, X509KeyUsageFlags usage)
    {
        var request = new CertificateRequest($"CN={commonName}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static string Pem(X509Certificate2 certificate, ECDsa key) =>
        $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
}
