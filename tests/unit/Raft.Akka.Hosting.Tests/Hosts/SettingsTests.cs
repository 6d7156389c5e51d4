using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Hosting.Settings;
using Raft.Hosting.Tests.Typed;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Hosting.Tests.Hosts;

public sealed class SettingsTests
{
    [Theory]
    [InlineData("Member=n1=127.0.0.1:1", "Raft:Member is not a setting. Did you mean Raft:Members?")]
    [InlineData("IdempotencyRetention=1m", "Raft:IdempotencyRetention is no longer a setting")]
    [InlineData("Token=x", "Raft:Token is not a setting. Did you mean Raft:Api:Token?")]
    [InlineData("Members=n1=127.0.0.1:1,n2=127.0.0.1:2", "Raft:NodeId must name this node among the members: n1 or n2.")]
    [InlineData("Members=n1", "Raft:Members is wrong: ")]
    [InlineData("NodeId=n1 Members=n1=127.0.0.1:1,n2=10.0.0.2:2", "Without TLS, anybody who reaches 10.0.0.2")]
    [InlineData("Discovery=node", "Without TLS, anybody who reaches an address of node")]
    [InlineData("Discovery=node Contacts=n1=127.0.0.1:1", "Raft:Discovery and Raft:Contacts are both set; remove one.")]
    [InlineData("NodeId=../n1", "Raft:NodeId is '../n1'; use a name such as n1.")]
    [InlineData("NodeId=n1 node-id=n2", "Raft:NodeId has 2 values")]
    [InlineData("ElectionTimeoutMin=abc", "Raft:ElectionTimeoutMin is 'abc'; it must be a duration")]
    [InlineData("Tls=maybe", "Raft:Tls is 'maybe'; it must be true or false.")]
    [InlineData("Tls=false Certificates=certs", "Raft:Tls is off, but Raft:Certificates is set; remove one.")]
    [InlineData("Actors:HandlerTimeout=30", "Raft:Actors:HandlerTimeout is '30'; it must be a duration with its unit")]
    [InlineData("Api:Path=/", "Raft:Api:Path is '/'; it must be a path such as /raft, or off.")]
    [InlineData("Api:CreateToken=true", "Raft:Api:CreateToken is no longer a setting")]
    [InlineData("Api:RequireTokens=false Api:Token=the-token-of-the-operators", "Raft:Api:RequireTokens is off, but")]
    [InlineData("Api:Hosts=shop.example.com/raft", "Raft:Api:Hosts has 'shop.example.com/raft'; use host names")]
    [InlineData("Api:Token=${OPERATOR_TOKEN_FROM_THE_VAULT}", "Raft:Api:Token is a placeholder that nothing has replaced.")]
    [InlineData("Data=store\t#checked", "Raft:Data is wrong: ")]
    [InlineData("Data=~/shop", "Raft:Data is wrong: '~/shop' has quotes, ~, a variable")]
    [InlineData("Data=\"/var/lib/shop\"", "Raft:Data is in quotes")]
    [InlineData("Backup:Key='the-secret-key-of-all-the-backups'", "Raft:Backup:Key is in quotes")]
    [InlineData("Members=\"n1=localhost:1,n2=localhost:2\"", "Raft:Members is in quotes")]
    [InlineData("Members='n1=localhost:1','n2=localhost:2'", "Raft:Members is in quotes")]
    [InlineData("Name=my.shop", "Raft:Name is 'my.shop'; use 1 to 64 letters, digits and dashes.")]
    [InlineData("Backup:To=data/backups", "Raft:Backup:To is inside the data folder")]
    [InlineData("Backup:To= Backup:RestoreIfEmpty=true", "Raft:Backup:RestoreIfEmpty needs Raft:Backup:To")]
    [InlineData("Backup:To=backups Backup:Key=", "Raft:Backup:Key is empty")]
    [InlineData("Backup:To=wwwroot/backups", "Raft:Backup:To is below wwwroot")]
    [InlineData("Data=wwwroot", "Raft:Data is below wwwroot")]
    [InlineData("Backup:Keep=7", "Raft:Backup:Keep is '7'; it must be a duration with a unit")]
    public void A_wrong_setting_gets_one_sentence(string settings, string why) =>
        Assert.StartsWith(why, Assert.Throws<RaftConfigurationException>(() => Read(settings)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("NodeId=n2 Members=n1=localhost:1,n2=localhost:2")]
    [InlineData("node_id=n2 MEMBERS:0=n1=localhost:1 MEMBERS:1=n2=localhost:2 Discovery=")]
    [InlineData("NodeId=n2 Members:0=n9=localhost:9 Members=n1=localhost:1,n2=localhost:2,")]
    public void Members_can_be_written_in_several_ways(string settings) =>
        Assert.Equal(["n1", "n2"], Read(settings).Members.Select(member => member.Id.Value));

    [Theory]
    [InlineData("data-backups", false, true)]
    [InlineData("data-backups", true, false)]
    [InlineData("", false, false)]
    public void Backups_need_an_address_and_a_node_that_is_not_temporary(string to, bool isTemporary, bool areOn)
    {
        using var root = new TempFolder();
        var given = new ConfigurationBuilder().AddCommandLine([$"--Raft:Backup:To={to}", "--Raft:Backup:Keep=30d"]).Build();
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop");

        (isTemporary ? ServiceSettings.ReadAlone(given, root.Path) : ServiceSettings.Read(given, root.Path)).Backup.AddTo(akka);

        Assert.Equal(areOn, akka.Setups.Count > 0);
    }

    [Fact]
    public void The_last_source_of_a_list_counts_whatever_its_form()
    {
        var configuration = new ConfigurationBuilder()
            .AddCommandLine(["--Raft:NodeId=n1", "--Raft:Members=n1=localhost:1"])
            .AddCommandLine(["--Raft:Members:0=n1=localhost:1", "--Raft:Members:1=n2=localhost:2"]).Build();

        Assert.Equal(2, ServiceSettings.Read(configuration, "/app").Members.Count);
    }

    [Theory]
    [InlineData("false")]
    [InlineData("Off")]
    public void A_path_that_says_no_turns_the_api_off(string path) => Assert.Null(Read($"Api:Path={path}").Api.Path);

    [Fact]
    public void Hosts_lose_their_scheme_and_port() =>
        Assert.Equal(["a.example", "b.example"], Read("Api:Hosts=https://a.example/;b.example:8443").Api.Hosts);

    [Fact]
    public void A_list_that_the_shell_has_split_is_refused() => Assert.Throws<RaftConfigurationException>(
        () => StraySettings.RequireWholeOptions(["--Raft:Members", "n1=localhost:1,", "n2=localhost:2"]));

    [Fact]
    public void A_variable_that_only_tunes_the_raft_program_gets_a_warning()
    {
        var configuration = new ConfigurationBuilder().AddCommandLine(["--RAFT_ELECTION_TIMEOUT_MAX=4s"]).Build();

        StraySettings.RequireNoVariables(configuration);

        Assert.Contains(
            "Set Raft:ElectionTimeoutMax",
            Assert.Single(ServiceSettings.Read(configuration, "/app").Warnings),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_key_of_the_raft_program_is_refused_if_the_service_would_make_plain_backups()
    {
        static ServiceSettings Read(params string[] more) =>
            ServiceSettings.Read(new ConfigurationBuilder().AddCommandLine(["--RAFT_BACKUP_KEY=k", .. more]).Build(), "/app");

        var refusal = Assert.Throws<RaftConfigurationException>(() => Read("--Raft:Backup:To=/backups"));

        Assert.Contains("Set Raft:Backup:Key", refusal.Message, StringComparison.Ordinal);
        Assert.Single(Read().Warnings);
    }

    [Fact]
    public void An_option_without_a_value_is_refused() =>
        Assert.Throws<RaftConfigurationException>(() => StraySettings.RequireWholeOptions(["--Raft:Api:IssueTokens"]));

    [Theory]
    [InlineData("RAFT_NODE_ID", "Raft__NodeId")]
    [InlineData("RAFT_API_TOKEN", "Raft__Api__Token")]
    [InlineData("Raft.Data", "Raft__Data")]
    [InlineData("RAFT_JOURNAL_CLUSTER", "Raft__JournalCluster")]
    [InlineData("RAFT_BACKUP_TO", "Raft__Backup__To")]
    public void A_setting_outside_the_section_is_refused_with_its_counterpart(string key, string variable) => Assert.EndsWith(
        $"the variable {variable}, instead.",
        Assert.Throws<RaftConfigurationException>(
            () => StraySettings.RequireNoVariables(new ConfigurationBuilder().AddCommandLine([$"--{key}=x"]).Build())).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Every_key_of_the_groups_and_of_the_actors_can_be_set()
    {
        var settings = Read("Placement=true Client:RequestTimeout=00:00:09 Actors:MaxStateBytes=1KiB Actors:KeepEventsFor=2h");
        var (keys, actors) =
            (ConfigurationFactory.ParseString(settings.NodeIn(Config.Empty, port => port).Hocon), new ReplicatedActorsOptions());
        settings.ApplyTo(actors);

        Assert.Equal(("true", "00:00:09"), (keys.GetString("raft.placement"), keys.GetString("raft.client.request-timeout")));
        Assert.Equal((1024, TimeSpan.FromHours(2)), (actors.MaxStateBytes, actors.KeepEventsFor));
    }

    [Fact]
    public void An_application_without_anything_to_host_is_refused()
    {
        using var root = new TempFolder();

        var refused = Assert.Throws<RaftConfigurationException>(() => Service.Builder(root, "Production").UseRaft());

        Assert.StartsWith("UseRaft finds nothing to host", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("LeaseReads=all PreVote=false", "raft.lease-reads is all, and needs raft.pre-vote")]
    [InlineData("ElectionTimeoutMin=4s ElectionTimeoutMax=2s", "raft.election-timeout-max (2000 ms) must be above")]
    public async Task Settings_that_do_not_fit_together_are_refused_without_a_stack_trace(string settings, string why)
    {
        using var root = new TempFolder();
        await using var app = Service.Builder(root, "Production", settings.Split(' '))
            .UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => app.StartAsync());

        Assert.StartsWith(why, refused.Message, StringComparison.Ordinal);
        Assert.Equal(refused.Message, refused.ToString());
    }

    [Fact]
    public async Task An_actor_system_that_replaces_that_of_raft_is_refused()
    {
        using var root = new TempFolder();
        var builder = Service.Builder(root, "Production").UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
        builder.Services.AddAkka("late", _ => { });
        await using var app = builder.Build();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => app.StartAsync());

        Assert.EndsWith("Call AddAkka first.", refused.Message, StringComparison.Ordinal);
    }

    private static ServiceSettings Read(string settings) => ServiceSettings.Read(
        new ConfigurationBuilder().AddCommandLine([.. settings.Split(' ').Select(one => $"--Raft:{one}")]).Build(),
        Path.GetTempPath());
}
