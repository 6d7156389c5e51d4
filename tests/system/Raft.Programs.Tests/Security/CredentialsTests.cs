using Raft.Actors.Configuration;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Programs.Tests.Security;

/// <summary>What a process makes of its variables and of the files in its folder.</summary>
public sealed class CredentialsTests : IDisposable
{
    private static readonly PeerName N1 = new("My_Shop", PeerKind.Node, "n1");
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly string _path = Directory.CreateTempSubdirectory("raft-certs").FullName;

    private CertificateFolder Folder => new(_path);

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Theory]
    [InlineData("missing", "Could not find file")]
    [InlineData("expired", "has expired")]
    [InlineData("of n2", "names raft://my_shop/node/n2, but this process is raft://my_shop/node/n1")]
    [InlineData("of a retired CA", "No CA in ca.pem")]
    [InlineData("without its key", "key")]
    public void A_process_does_not_start_with_a_certificate_that_its_peers_would_refuse(string fault, string why)
    {
        Folder.Init(Now.AddDays(-10));
        var (authority, file) = (File.ReadAllText(Folder.Authority), Folder.FileOf(N1));
        if (fault != "missing")
            File.WriteAllText(file, fault switch
            {
                "expired" => Certificates.Issue(authority, N1, Now.AddDays(-5), days: 1),
                "of n2" => Certificates.Issue(authority, N1 with { Name = "n2" }, Now),
                "of a retired CA" => Certificates.Issue(Certificates.NewAuthority(Now), N1, Now),
                _ => Certificates.WithoutKey(Certificates.Issue(authority, N1, Now)),
            });

        var refusal = Assert.Throws<RaftConfigurationException>(() => new CredentialSource(Folder, N1, issuesOwn: false));

        Assert.All([file, why, "raft cert node n1"], part => Assert.Contains(part, refusal.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_that_is_half_copied_changes_nothing_and_a_whole_one_counts_at_once()
    {
        Folder.Init(Now);
        Folder.Issue(N1, Now, days: 1);
        var source = new CredentialSource(Folder, N1, issuesOwn: false);
        var first = source.Current();

        File.WriteAllText(Folder.FileOf(N1), File.ReadAllText(Folder.FileOf(N1))[..300]);
        Assert.Same(first, source.Current());

        Folder.Issue(N1, Now, days: 2);
        Assert.Equal(first.Expires.AddDays(1), source.Current().Expires);
    }

    [Fact]
    public async Task Processes_that_start_together_create_one_CA()
    {
        var all = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Factory.StartNew(
            () => new CredentialSource(Folder, N1, issuesOwn: true).Current(), TaskCreationOptions.LongRunning)));

        Assert.All(all, other => Assert.Equal(N1, all[0].Authorities.Verify(other.Own.TargetCertificate)));
    }

    [Fact]
    public void A_process_never_replaces_the_CA_of_an_operator()
    {
        Folder.Init(Now);
        File.Delete(Folder.Authority);
        var bundle = File.ReadAllText(Folder.Bundle);

        Assert.Throws<RaftConfigurationException>(() => new CredentialSource(Folder, N1, issuesOwn: true));

        Assert.Equal(bundle, File.ReadAllText(Folder.Bundle));
    }

    [Theory]
    [InlineData("127.0.0.1", false)]
    [InlineData("[::1]", false)]
    [InlineData("localhost", false)]
    [InlineData("10.0.0.1", true)]
    [InlineData("node1.example", true)]
    public void Without_TLS_a_process_listens_only_on_loopback_unless_it_is_told_otherwise(string host, bool isRefused)
    {
        var address = new OwnAddress(new HostPort(host, 4053));

        Assert.Equal(isRefused, Record.Exception(() => new PeerSecurity().Open(N1, address)) is BadVariableException);
        Assert.Null(new PeerSecurity { AllowsInsecure = true }.Open(N1, address));
    }

    [Fact]
    public void A_system_without_TLS_1_3_is_named_only_if_the_process_needs_it()
    {
        var secured = PeerSecurity.Automatic("certs");

        Assert.Contains("TLS 1.3", secured.PlatformWarning(hasTls13: false), StringComparison.Ordinal);
        Assert.Null(secured.PlatformWarning(hasTls13: true));
        Assert.Null(new PeerSecurity().PlatformWarning(hasTls13: false));
    }

    [Theory]
    [InlineData("RAFT_INSECURE=sure", "RAFT_INSECURE: 'sure' is neither")]
    [InlineData("RAFT_CERTS_AUTO=1", "RAFT_CERTS_AUTO needs RAFT_CERTS")]
    public void Variables_that_make_no_sense_are_refused(string variables, string why)
    {
        var values = variables.Split(' ').Select(v => v.Split('=')).ToDictionary(v => v[0], v => v[1]);

        var refusal = Assert.Throws<BadVariableException>(() => PeerSecurity.Read(new Variables(values.GetValueOrDefault)));

        Assert.StartsWith(why, refusal.Message, StringComparison.Ordinal);
    }
}
