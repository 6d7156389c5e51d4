using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Programs.Security;

/// <summary>The CAs of a cluster. Immutable.</summary>
internal sealed class Authorities
{
    /// <summary>The PEM label of a CA that opens no more connections. Other programs skip such blocks.</summary>
    private const string RetiredLabel = "RETIRED RAFT CA";

    private readonly string _cluster;
    private readonly X509Certificate2Collection _withRetired;

    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="bundle">The CAs, as PEM.</param>
    /// <exception cref="CryptographicException">The text is not such PEM.</exception>
    public Authorities(string cluster, string bundle)
    {
        _cluster = cluster.ToLowerInvariant();
        All.ImportFromPem(bundle);
        _withRetired = WithRetired(bundle);
    }

    public X509Certificate2Collection All { get; } = [];

    /// <summary>Returns the CAs of a bundle as retired ones.</summary>
    public static string Retire(string bundle, string except) => string.Concat(WithRetired(bundle)
        .Where(authority => authority.ExportCertificatePem() != except.TrimEnd())
        .Select(authority => $"{PemEncoding.WriteString(RetiredLabel, authority.RawData)}\n"));

    /// <summary>
    /// Returns the name of a certificate that has signed something; null if it never was one of this cluster. A signature
    /// outlives its certificate and its CA.
    /// </summary>
    public PeerName? SignerOf(X509Certificate2 certificate, out bool isRetired)
    {
        using var chain = new X509Chain { ChainPolicy = Policy() };
        chain.ChainPolicy.CustomTrustStore.AddRange(_withRetired);
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        var isIssued = chain.Build(certificate);
        isRetired = isIssued && !All.Contains(chain.ChainElements[^1].Certificate);
        return isIssued && PeerName.Of(certificate) is { } name && name.Cluster == _cluster ? name : null;
    }

    /// <summary>Trusts the CAs alone, and fetches nothing from addresses that a stranger's certificate names.</summary>
    public X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(All);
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

    private static X509Certificate2Collection WithRetired(string bundle)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(bundle.Replace(RetiredLabel, "CERTIFICATE", StringComparison.Ordinal));
        return all;
    }
}
