using Raft.Actors.Remote.Security;
using Raft.Host.Commands.Securing;
using Raft.Host.Tests.Processes;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary><c>raft cert distribute</c>, which supplies the containers of docker-compose.yml.</summary>
public sealed class CertificateDistributorTests : IDisposable
{
    private static readonly PeerName N1 = new("raft", PeerKind.Node, "n1");

    private readonly TempFolder _data = new(isInMemory: true);

    private CertificateFolder Authority => new(_data.File("ca"));

    private CertificateFolder Nodes => new(_data.File("issued/node"));

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task Each_kind_of_process_gets_its_own_files_and_none_gets_the_key_of_the_CA()
    {
        string Files(string kind) => string.Join(
            ' ', Directory.GetFiles(_data.File($"issued/{kind}")).Select(Path.GetFileName).Order(StringComparer.Ordinal));

        await InProcessRunner.Instance.ExpectAsync(
            0,
            ["cert", "distribute", _data.File("issued"), "--nodes", "2"],
            new Dictionary<string, string> { ["RAFT_CERTS"] = _data.File("ca"), ["RAFT_HTTP_HOSTS"] = "node,gateway," });

        Assert.Equal("ca.pem node-n1.pem node-n2.pem root-token", Files("node"));
        Assert.Equal("ca.pem gateway.pem root-token", Files("gateway"));
        Assert.Equal("ca.pem lighthouse.pem", Files("lighthouse"));
        Assert.True(new CredentialSource(Nodes, N1, issuesOwn: false).Current().Own.TargetCertificate.MatchesHostname("node"));
    }

    [Fact]
    public void The_folder_of_an_earlier_release_keeps_its_CA_and_its_root_token()
    {
        var former = PeerSecurity.Automatic(_data.File("ca")).CredentialsOf(new PeerName("raft", PeerKind.Node, "n2")).Current();
        var token = Authority.ReadRootToken();

        Distributor().Update(DateTimeOffset.UtcNow);

        var current = new CredentialSource(Nodes, N1, issuesOwn: false).Current();
        Assert.Equal(N1, former.Authorities.Verify(current.Own.TargetCertificate));
        Assert.Equal("n2", current.Authorities.Verify(former.Own.TargetCertificate).Name);
        Assert.Equal(Assert.IsType<string>(token), Nodes.ReadRootToken());
    }

    [Fact]
    public void Files_are_written_again_only_after_a_month_or_a_change_of_the_CA_or_the_root_token()
    {
        var (distributor, now) = (Distributor(), DateTimeOffset.UtcNow);
        distributor.Update(now);
        var node = new CredentialSource(Nodes, N1, issuesOwn: false);
        var issuer = node.Current().Own.TargetCertificate.Issuer;
        Assert.False(distributor.Update(now.AddDays(29)));

        foreach (var change in new Action[]
            { () => Authority.RotateAuthority(now), Authority.RetireAuthorities, Authority.ReplaceRootToken })
        {
            change();
            Assert.True(distributor.Update(now));
        }

        Assert.NotEqual(issuer, node.Current().Own.TargetCertificate.Issuer);
        Assert.Single(node.Current().Authorities.All);
        Assert.Equal(Authority.ReadRootToken(), Nodes.ReadRootToken());
        Assert.True(distributor.Update(now.AddDays(30)));
    }

    [Theory]
    [InlineData("docker-compose.yml")]
    [InlineData("docker-compose.postgres.yml")]
    [InlineData("deploy/helm/raft/templates/_helpers.tpl")]
    [InlineData("deploy/kubernetes/raft.yaml")]
    public void No_deployment_lets_its_processes_issue_certificates(string file) =>
        Assert.DoesNotContain("RAFT_CERTS_AUTO", File.ReadAllText(Repository.PathOf(file)), StringComparison.Ordinal);

    private CertificateDistributor Distributor() => new(Authority, _data.File("issued"), "raft", nodes: 1, hosts: []);
}
