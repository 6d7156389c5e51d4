using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Programs.Security;

/// <summary>The certificate of this process, and the CAs that it trusts. Immutable.</summary>
internal sealed class Credentials
{
    private readonly X509Certificate2Collection _authorities = [];
    private readonly string _cluster;

    /// <param name="name">The name of this process.</param>
    /// <param name="own">Its certificate and key, as PEM.</param>
    /// <param name="bundle">The CAs, as PEM.</param>
    /// <exception cref="CryptographicException">A text is not such PEM.</exception>
    /// <exception cref="AuthenticationException">No peer with the same CAs would accept the certificate.</exception>
    public Credentials(PeerName name, string own, string bundle)
    {
        _cluster = name.Cluster;
        _authorities.ImportFromPem(bundle);
        var certificate = X509Certificate2.CreateFromPem(own, own);
        if (Verify(certificate) is var found && found != name)
            throw new AuthenticationException($"The certificate names {found}, but this process is {name}.");

        // The TLS of Windows can't use a key that is only in memory.
        if (OperatingSystem.IsWindows())
            certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        Own = SslStreamCertificateContext.Create(certificate, _authorities, offline: true);
    }

    /// <summary>The certificate of this process.</summary>
    public SslStreamCertificateContext Own { get; }

    /// <summary>When it expires.</summary>
    public DateTimeOffset Expires => Own.TargetCertificate.NotAfter;

    /// <summary>Trusts the CAs alone, and fetches nothing from addresses that a stranger's certificate names.</summary>
    public X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(_authorities);
        foreach (var usage in Certificates.Usages) policy.ApplicationPolicy.Add(usage);
        return policy;
    }

    /// <summary>Returns the name that a certificate proves. A trusted CA alone proves nothing (hazard R6).</summary>
    /// <exception cref="AuthenticationException">It proves no name of this cluster.</exception>
    public PeerName Verify(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = Policy() };
        if (!chain.Build(certificate))
        {
            bool Is(X509ChainStatusFlags flag) => chain.ChainStatus.Any(status => status.Status.HasFlag(flag));
            throw new AuthenticationException(
                Is(X509ChainStatusFlags.NotTimeValid) ? "The certificate has expired or is not valid yet."
                : Is(X509ChainStatusFlags.NotValidForUsage) ? "The certificate is not for both TLS servers and TLS clients."
                : "No CA in ca.pem has issued the certificate.");
        }

        return PeerName.Of(certificate) switch
        {
            null => throw new AuthenticationException($"The certificate needs one name such as raft://{_cluster}/node/n1."),
            var name when name.Cluster == _cluster => name,
            var name => throw new AuthenticationException($"The certificate names {name}, but RAFT_CLUSTER is {_cluster}."),
        };
    }
}
