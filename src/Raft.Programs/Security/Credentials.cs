using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Programs.Security;

/// <summary>The certificate of this process, and the CAs that it trusts. Immutable.</summary>
internal sealed class Credentials
{
    /// <param name="name">The name of this process.</param>
    /// <param name="own">Its certificate and key, as PEM.</param>
    /// <param name="bundle">The CAs, as PEM.</param>
    /// <exception cref="CryptographicException">A text is not such PEM.</exception>
    /// <exception cref="AuthenticationException">No peer with the same CAs would accept the certificate.</exception>
    public Credentials(PeerName name, string own, string bundle)
    {
        Authorities = new Authorities(name.Cluster, bundle);
        var certificate = X509Certificate2.CreateFromPem(own, own);
        if (Authorities.Verify(certificate) is var found && found != name)
            throw new AuthenticationException($"The certificate names {found}, but this process is {name}.");

        // The TLS of Windows can't use a key that is only in memory.
        if (OperatingSystem.IsWindows())
            certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        Own = SslStreamCertificateContext.Create(certificate, Authorities.All, offline: true);
    }

    /// <summary>The certificate of this process.</summary>
    public SslStreamCertificateContext Own { get; }

    /// <summary>When it expires.</summary>
    public DateTimeOffset Expires => Own.TargetCertificate.NotAfter;

    /// <summary>The CAs that it trusts.</summary>
    public Authorities Authorities { get; }
}
