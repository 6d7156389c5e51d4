using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Remote.Security;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class PemFileTests
{
    [Fact]
    public void Joined_files_that_each_begin_with_a_byte_order_mark_are_all_read()
    {
        using var folder = new TempFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var made = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        string[] files = [made.ExportCertificatePem(), made.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()];
        File.WriteAllText(folder.File("all.pem"), string.Concat(files.Select(text => $"\uFEFF{text}\n")));

        var (own, others) = PemFile.WithKey(PemFile.Read(folder.File("all.pem")));

        Assert.Equal((true, 1), (own.HasPrivateKey, others.Length));
    }
}
