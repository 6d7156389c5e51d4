using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Remote.Security;
using Raft.Hosting.Settings;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>Advice names what a service of <c>UseRaft</c> has: the keys of its section, and its own program.</summary>
public sealed class AdviceTests : IDisposable
{
    private readonly TempFolder _root = new();

    private string Certificates => _root.File("certs");

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task The_doctor_names_the_keys_of_the_section_and_renews_with_the_services_program()
    {
        Issue("service", "n1", days: 10);
        await using var service = await StartAsync("ElectionTimeoutMin=400ms", "ElectionTimeoutMax=500ms", "PreVote=false");

        var inCode = await Eventually.GetAsync(
            () => service.Get<RaftGroups>().DiagnoseAsync(), all => all.Any(one => one.Subject == "tls"));
        var overHttp = await service.Http.GetStringAsync("/raft/api/doctor");

        Assert.All([string.Join('\n', inCode), overHttp], text =>
        {
            Assert.Contains("Run YOUR_PROGRAM --Raft:Data CA_FOLDER --Raft:IssueTo FOLDER,", text, StringComparison.Ordinal);
            Assert.Contains("Set Raft:ElectionTimeoutMax to twice Raft:ElectionTimeoutMin", text, StringComparison.Ordinal);
            Assert.Contains("n1 has Raft:PreVote off", text, StringComparison.Ordinal);
            Assert.DoesNotMatch("RaftOptions|WithRaft|raft cert", text);
        });
    }

    [Fact]
    public async Task A_node_without_its_certificate_is_told_to_issue_it_for_its_own_service()
    {
        Issue("shop", "n2", days: 365);

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("Name=shop"));

        Assert.StartsWith("Raft:Certificates: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(
            "'YOUR_PROGRAM --Raft:Name shop --Raft:Data CA_FOLDER --Raft:IssueTo FOLDER'",
            refusal.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_with_certificates_and_without_members_does_not_become_a_service_of_its_own()
    {
        Issue("service", "n2", days: 365);

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(
            _root, raft => raft.AddActors(actors => actors.Add<Counter>()), $"Certificates={Certificates}", "NodeId=n2"));

        Assert.Contains("would be a service of its own. Set Raft:Members", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Raise raft.max-groups.", "Raise Raft:MaxGroups.")]
    [InlineData("(raft.client.max-pending-requests)", "(Raft:Client:MaxPendingRequests)")]
    [InlineData("/srv/raft.zone raft.zone.svc raft.dll raft doctor", "/srv/raft.zone raft.zone.svc raft.dll raft doctor")]
    public void Only_whole_keys_are_spelled_as_the_section_has_them(string text, string spelled) =>
        Assert.Equal(spelled, SectionNames.All.Spell(text));

    private void Issue(string service, string node, int days)
    {
        var folder = new CertificateFolder(Certificates);
        folder.Init(DateTimeOffset.UtcNow);
        folder.Issue(new PeerName(service, PeerKind.Node, node), DateTimeOffset.UtcNow, days);
    }

    private Task<Service> StartAsync(params string[] settings) => Service.StartAsync(
        _root,
        raft => raft.AddActors(actors => actors.Add<Counter>()),
        [$"Certificates={Certificates}", "NodeId=n1", $"Members=n1=127.0.0.1:{RaftProcess.FreePorts(1)}", .. settings]);
}
