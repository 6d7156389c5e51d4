using Akka.Actor;
using Petabridge.Cmd;
using Petabridge.Cmd.Host;
using Raft.Host.Inspection;
using Raft.Host.Tests.Http;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Host.Tests.Inspection;

/// <summary>The files that only <c>-p:WithPbm=true</c> compiles into the programs, against stand-ins of Petabridge.Cmd.</summary>
public sealed class PbmAdapterTests : IClassFixture<SharedNode>, IDisposable
{
    private const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }";

    private readonly ActorSystem _system = ActorSystem.Create("pbm", $"{Quiet}\npetabridge.cmd.enabled = on");
    private readonly TestNode _node;

    public PbmAdapterTests(SharedNode shared)
    {
        _node = shared.Node;
        RaftTools.Start(_system, _node.Group, _node.Client);
    }

    public void Dispose() => _system.Dispose();

    [Fact]
    public void The_server_is_started_with_three_palettes()
    {
        var server = PetabridgeCmd.Get(_system);

        Assert.True(server.IsStarted);
        Assert.Equal(["raft", "cluster", "remote"], server.Palettes.Select(palette => palette.Commands.ModuleName));
    }

    [Fact]
    public void The_server_does_not_listen_unless_it_is_enabled()
    {
        using var usual = ActorSystem.Create("pbm", Quiet);

        RaftTools.Start(usual, _node.Group, _node.Client);

        Assert.False(PetabridgeCmd.Get(usual).IsStarted);
    }

    [Theory]
    [InlineData("", null, "127.0.0.1:9110 False")]
    [InlineData("petabridge.cmd.enabled = on", null, "127.0.0.1:9110 True")]
    [InlineData("petabridge.cmd { enabled = off, port = 1 }", "9111", "127.0.0.1:9111 True")]
    [InlineData("petabridge.cmd.host = \"10.0.0.1\"", "9111", "10.0.0.1:9111 True")]
    public void It_listens_on_loopback_unless_a_file_names_a_host_and_the_variable_enables_it(
        string file, string? port, string expected)
    {
        var pbm = PetabridgeTools.Configure(file, new Variables(_ => port)).GetConfig("petabridge.cmd");

        Assert.Equal(expected, $"{pbm.GetString("host")}:{pbm.GetString("port")} {pbm.GetBoolean("enabled")}");
    }

    [Theory]
    [InlineData("status", "n1 is leader")]
    [InlineData("status -n n1", "n1 is leader")]
    [InlineData("members", "voter")]
    [InlineData("log -f 1", "no-op")]
    [InlineData("get -k colour", "crimson")]
    [InlineData("transfer -t n9", "n9")]
    [InlineData("actors -u /user/raft-default", "state-machine")]
    [InlineData("doctor", "leader")]
    [InlineData("snapshot -n n9", "n9")]
    public async Task A_command_is_answered_with_the_text_of_the_console(string typed, string part)
    {
        await _node.PutAsync("/api/kv/colour", "crimson");
        var palette = _system.ActorOf(PetabridgeCmd.Get(_system).Palettes[0].HandlerProps);
        var words = typed.Split(' ');

        var answer = await palette.Ask<CommandResponse>(new Command(words[0], words[1..]), TimeSpan.FromSeconds(60));

        Assert.IsType<CommandResponse>(answer);
        Assert.Contains(part, answer.Msg, StringComparison.Ordinal);
    }
}
