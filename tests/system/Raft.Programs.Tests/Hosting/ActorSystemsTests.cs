using Akka.Configuration;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Programs.Tests.Hosting;

/// <summary>What keeps an ActorSystem from starting.</summary>
public sealed class ActorSystemsTests
{
    [Theory]
    [InlineData("enable-ssl = on", null, "akka.remote.dot-netty.tcp.enable-ssl is on, but")]
    [InlineData("transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\"", "certs", "RAFT_CERTS is set")]
    public void A_program_does_not_start_where_it_would_ignore_that_it_is_to_use_TLS(string key, string? folder, string why)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp.{key}").WithFallback(Hocon.Load("common.conf"));
        var address = new OwnAddress(new HostPort("127.0.0.1", 0));

        var refusal = Assert.Throws<BadVariableException>(() => ActorSystems.Start(
            "tls", address, config, new PeerSecurity { Folder = folder }, new PeerName("tls", PeerKind.Gateway)));

        Assert.StartsWith(why, refusal.Message, StringComparison.Ordinal);
    }
}
