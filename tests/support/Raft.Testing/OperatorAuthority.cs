using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Testing;

/// <summary>A CA that operators have of their own: a root, and an intermediate CA that issues the certificates.</summary>
public sealed class OperatorAuthority
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly ECDsa _key = NewKey();

    /// <param name="rootDays">For how many days the root is valid.</param>
    /// <param name="intermediateDays">For how many days the intermediate CA is valid.</param>
    public OperatorAuthority(int rootDays = 3650, int intermediateDays = 1000)
    {
        using var rootKey = NewKey();
        var authority = X509BasicConstraintsExtension.CreateForCertificateAuthority();
        Root = Sign("Root", rootKey, "Root", rootKey, rootDays, authority);
        Intermediate = Sign("Intermediate", _key, "Root", rootKey, intermediateDays, authority);
    }

    /// <summary>The root's certificate, as PEM.</summary>
    public string Root { get; }

    /// <summary>The intermediate CA's certificate, as PEM.</summary>
    public string Intermediate { get; }

    /// <summary>Returns a certificate for a year and its key, as PEM.</summary>
    /// <param name="node">A node of the cluster <c>raft</c>.</param>
    public (string Certificate, string Key) Issue(string node)
    {
        using var key = NewKey();
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri($"raft://raft/node/{node}"));
        return (Sign(node, key, "Intermediate", _key, 365, names.Build()), $"{key.ExportPkcs8PrivateKeyPem()}\n");
    }

    /// <summary>Writes the files of a node: the root, and its certificate with the intermediate one and the key.</summary>
    public void Write(string folder, string node)
    {
        var (certificate, key) = Issue(node);
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "ca.pem"), Root);
        File.WriteAllText(Path.Combine(folder, $"node-{node}.pem"), certificate + Intermediate + key);
    }

    private static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static string Sign(string name, ECDsa key, string issuer, ECDsa issuerKey, int days, X509Extension extension)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(extension);
        using var certificate = request.Create(
            new X500DistinguishedName($"CN={issuer}"),
            X509SignatureGenerator.CreateForECDsa(issuerKey),
            Now.AddDays(-10),
            Now.AddDays(days),
            RandomNumberGenerator.GetBytes(8));
        return $"{certificate.ExportCertificatePem()}\n";
    }
}
