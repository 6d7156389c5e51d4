using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Remote.Security;

/// <summary>The CAs of a cluster. Immutable.</summary>
internal sealed class Authorities
{
    /// <summary>The PEM label of a CA that opens no more connections. Other programs skip such blocks.</summary>
    private const string RetiredLabel = "RETIRED RAFT CA";

    private const int MaxNameLength = 100;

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
        if (_withRetired.Count == 0) throw new CryptographicException("ca.pem has no certificate.");
        if (!_withRetired.Any(IsRoot))
            throw new CryptographicException($"ca.pem has no root CA. Add the certificate of {_withRetired[^1].Issuer}.");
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

    /// <summary>Returns the intermediate CAs that a peer has shown in a handshake.</summary>
    public static X509Certificate2[] IntermediatesOf(X509Chain? shown) =>
        [.. shown?.ChainElements.Skip(1).Select(element => element.Certificate) ?? []];

    /// <summary>Returns the name that a certificate proves. A trusted CA alone proves nothing (hazard R6).</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="intermediates">The CAs that came with it.</param>
    /// <exception cref="AuthenticationException">It proves no name of this cluster.</exception>
    public PeerName Verify(X509Certificate2 certificate, params X509Certificate2[] intermediates) =>
        Verify(certificate, intermediates, out _);

    /// <summary>Like the other overload; it also returns the certificate and its CAs, up to the root.</summary>
    public PeerName Verify(X509Certificate2 certificate, X509Certificate2[] intermediates, out X509Certificate2[] path)
    {
        using var chain = new X509Chain { ChainPolicy = Policy() };

        // A bundle that names intermediate CAs trusts no others of the same root.
        if (All.All(IsRoot)) chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        if (!chain.Build(certificate)) throw new AuthenticationException(ProblemOf(chain));
        path = [.. chain.ChainElements.Select(element => element.Certificate)];
        return PeerName.Of(certificate) switch
        {
            null => throw new AuthenticationException($"The certificate needs one name such as raft://{_cluster}/node/n1."),
            var name when name.Cluster == _cluster => name,
            var name => throw new AuthenticationException($"The certificate names {name}, but the cluster is {_cluster}."),
        };
    }

    private static bool IsRoot(X509Certificate2 authority) => authority.Subject == authority.Issuer;

    private static string ProblemOf(X509Chain chain)
    {
        static bool Has(X509ChainStatus[] all, X509ChainStatusFlags flag) => all.Any(status => status.Status.HasFlag(flag));
        if (chain.ChainElements.LastOrDefault(e => Has(e.ChainElementStatus, X509ChainStatusFlags.NotTimeValid)) is { } late)
            return $"{(late == chain.ChainElements[0] ? "The certificate" : $"The CA {NameOf(late.Certificate.Subject)}")} "
                + "has expired or is not valid yet.";
        return Has(chain.ChainStatus, X509ChainStatusFlags.NotValidForUsage)
            ? "The certificate is not for both TLS servers and TLS clients."
            : "No CA in ca.pem has issued the certificate; its chain ends at "
                + $"{NameOf(chain.ChainElements[^1].Certificate.Issuer)}.";
    }

    /// <summary>A stranger may have chosen the name, and it is logged.</summary>
    private static string NameOf(string name) => string.Concat(name.Take(MaxNameLength).Select(c => char.IsControl(c) ? '?' : c));

    private static X509Certificate2Collection WithRetired(string bundle)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(bundle.Replace(RetiredLabel, "CERTIFICATE", StringComparison.Ordinal));
        return all;
    }
}
