using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Raft.Actors.Configuration;
using Raft.Actors.Remote.Security;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Programs.Tests.Security;

/// <summary>Certificates as other tools than <c>raft cert</c> save them work, or are refused with the cause.</summary>
public sealed class OperatorFilesTests : IDisposable
{
    private static readonly PeerName N1 = new("raft", PeerKind.Node, "n1");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("with its intermediate")]
    [InlineData("key first")]
    [InlineData("intermediate in ca.pem")]
    [InlineData("cert-manager")]
    [InlineData("UTF-16 with CRLF")]
    public void An_ordinary_form_works(string form)
    {
        Write(form, new OperatorAuthority());

        Assert.Equal("CN=n1", Open().Current().Own.TargetCertificate.Subject);
    }

    [Theory]
    [InlineData("empty ca.pem", "ca.pem has no certificate")]
    [InlineData("no ca.pem", "ca.pem")]
    [InlineData("no root", "ca.pem has no root CA")]
    [InlineData("no intermediate", "CN=Intermediate")]
    [InlineData("no key", "has no private key")]
    [InlineData("another key", "does not belong to")]
    [InlineData("encrypted key", "encrypted")]
    [InlineData("leaf last", "Put the CAs last")]
    [InlineData("DER", "openssl x509 -inform DER")]
    [InlineData("PKCS #12", "is not PEM")]
    public void Any_other_form_is_refused_with_its_cause(string form, string cause)
    {
        Write(form, new OperatorAuthority());

        Assert.Contains(cause, Assert.Throws<RaftConfigurationException>(Open).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(20, 1000, 20)]
    [InlineData(3650, 30, 30)]
    [InlineData(3650, 1000, 365)]
    public void The_earliest_end_in_the_chain_counts(int root, int intermediate, int expected)
    {
        Write("intermediate in ca.pem", new OperatorAuthority(root, intermediate));

        Assert.Equal(expected, (Open().Current().Expires - DateTimeOffset.UtcNow).TotalDays, tolerance: 0.5);
    }

    [Fact]
    public void A_CA_that_has_expired_is_named()
    {
        Write("intermediate in ca.pem", new OperatorAuthority(rootDays: -1));

        Assert.Contains("CN=Root has expired", Assert.Throws<RaftConfigurationException>(Open).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_warning_names_what_expires_first()
    {
        Write("with its intermediate", new OperatorAuthority(intermediateDays: 40));
        var credentials = Open().Current();

        Assert.Null(credentials.ExpiryWarning(DateTimeOffset.UtcNow));
        Assert.StartsWith(
            "The CA CN=Intermediate expires at",
            credentials.ExpiryWarning(DateTimeOffset.UtcNow.AddDays(11)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_signed_log_needs_the_intermediate_CA_in_the_bundle()
    {
        Write("with its intermediate", new OperatorAuthority());

        var refusal = Assert.Throws<RaftConfigurationException>(
            () => new CredentialSource(new CertificateFolder(_folder.Path), N1, issuesOwn: false, signsLog: true));

        Assert.Contains("add it to ca.pem", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_bundle_that_names_an_intermediate_CA_trusts_no_other_that_a_peer_shows()
    {
        var (named, other) = (new OperatorAuthority(), new OperatorAuthority());
        var authorities = new Authorities("raft", named.Intermediate + named.Root + other.Root);

        Assert.Throws<AuthenticationException>(() => authorities.Verify(
            X509Certificate2.CreateFromPem(other.Issue("n1").Certificate), X509Certificate2.CreateFromPem(other.Intermediate)));
    }

    [Fact]
    public void A_node_can_not_act_as_an_intermediate_CA()
    {
        var authority = Certificates.NewAuthority(DateTimeOffset.UtcNow);
        var pem = Certificates.Issue(authority, N1, DateTimeOffset.UtcNow);
        using var node = X509Certificate2.CreateFromPem(pem, pem);
        var request = new CertificateRequest(new X500DistinguishedName("CN=n2"), node.PublicKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(node.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single());
        using var forged = request.Create(
            node.SubjectName,
            X509SignatureGenerator.CreateForECDsa(node.GetECDsaPrivateKey()!),
            node.NotBefore,
            node.NotAfter,
            [1]);

        Assert.Throws<AuthenticationException>(() => new Authorities("raft", authority).Verify(forged, node));
    }

    [Fact]
    public void A_root_token_made_by_hand_is_named_as_ignored()
    {
        var folder = new CertificateFolder(_folder.Path);
        Assert.Null(RootTokenFile.Problem(folder.RootToken));

        File.WriteAllText(folder.RootToken, "secret\n");

        Assert.Contains("raft cert root-token", RootTokenFile.Problem(folder.RootToken), StringComparison.Ordinal);
    }

    private CredentialSource Open() => new(new CertificateFolder(_folder.Path), N1, issuesOwn: false);

    private void Write(string form, OperatorAuthority authority)
    {
        var (leaf, key) = authority.Issue("n1");
        var (root, intermediate) = (authority.Root, authority.Intermediate);
        var (bundle, own) = (_folder.File("ca.pem"), _folder.File("node-n1.pem"));
        using var loaded = X509Certificate2.CreateFromPem(leaf, key);
        var password = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        File.WriteAllText(bundle, root);
        File.WriteAllText(own, leaf + intermediate + key);
        switch (form)
        {
            case "key first": File.WriteAllText(own, key + leaf + intermediate); break;
            case "leaf last": File.WriteAllText(own, intermediate + leaf + key); break;
            case "intermediate in ca.pem":
                File.WriteAllText(bundle, intermediate + root);
                File.WriteAllText(own, leaf + key);
                break;
            case "cert-manager":
                File.Move(bundle, _folder.File("ca.crt"));
                File.Delete(own);
                File.WriteAllText(_folder.File("tls.crt"), leaf + intermediate);
                File.WriteAllText(_folder.File("tls.key"), key);
                break;
            case "DER": File.WriteAllBytes(bundle, X509Certificate2.CreateFromPem(root).RawData); break;
            case "UTF-16 with CRLF": File.WriteAllText(bundle, root.ReplaceLineEndings("\r\n"), Encoding.Unicode); break;
            case "empty ca.pem": File.WriteAllText(bundle, ""); break;
            case "no ca.pem": File.Delete(bundle); break;
            case "no root": File.WriteAllText(bundle, intermediate); break;
            case "no intermediate": File.WriteAllText(own, leaf + key); break;
            case "no key": File.WriteAllText(own, leaf + intermediate); break;
            case "another key": File.WriteAllText(own, leaf + intermediate + authority.Issue("n1").Key); break;
            case "encrypted key":
                File.WriteAllText(own, leaf + loaded.GetECDsaPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("x", password));
                break;
            case "PKCS #12": File.WriteAllBytes(own, loaded.Export(X509ContentType.Pkcs12)); break;
            default: break;
        }
    }
}
