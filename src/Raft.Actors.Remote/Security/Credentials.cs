using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Remote.Security;

/// <summary>The certificate of this process, and the CAs that it trusts. Immutable.</summary>
internal sealed class Credentials
{
    /// <summary>How long before its end operators hear of a certificate.</summary>
    public const int WarningDays = 30;

    /// <param name="name">The name of this process.</param>
    /// <param name="own">Its certificate, its key and any intermediate CAs, as PEM.</param>
    /// <param name="authorities">The CAs that it trusts.</param>
    /// <exception cref="CryptographicException">The text is not such PEM.</exception>
    /// <exception cref="AuthenticationException">No peer with the same CAs would accept the certificate.</exception>
    public Credentials(PeerName name, string own, Authorities authorities)
    {
        Authorities = authorities;
        var (certificate, intermediates) = PemFile.WithKey(own);
        if (authorities.Verify(certificate, intermediates, out var path) is var found && found != name)
            throw new AuthenticationException($"The certificate names {found}, but this process is {name}.");

        // A certificate that ends with its CA can't be renewed before the CA is.
        var first = path.AsEnumerable().Reverse().MinBy(link => link.NotAfter)!;
        (Expires, ExpiringAuthority) = (first.NotAfter, first.Equals(certificate) ? null : first.Subject);

        // The TLS of Windows can't use a key that is only in memory.
        if (OperatingSystem.IsWindows())
            certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        Own = SslStreamCertificateContext.Create(certificate, [.. path[1..]], offline: true);
    }

    /// <summary>The certificate of this process.</summary>
    public SslStreamCertificateContext Own { get; }

    /// <summary>When the first certificate of its chain expires. From then on no peer accepts it.</summary>
    public DateTimeOffset Expires { get; }

    /// <summary>The CA that expires then; null if it is the certificate of the process.</summary>
    public string? ExpiringAuthority { get; }

    /// <summary>Returns a warning if the chain expires within <see cref="WarningDays"/>; otherwise null.</summary>
    public string? ExpiryWarning(DateTimeOffset now) => Expires < now.AddDays(WarningDays)
        ? $"{(ExpiringAuthority is null ? "The certificate of this process" : $"The CA {ExpiringAuthority}")} "
            + $"{(Expires > now ? "expires" : "expired")} at {Expires:u}. No peer accepts this process after that; renew it."
        : null;

    /// <summary>The CAs that it trusts.</summary>
    public Authorities Authorities { get; }
}
