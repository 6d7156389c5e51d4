using Raft.Host.Api;
using Raft.Programs.Configuration;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class ApiSecurityTests
{
    [Theory]
    [InlineData("HTTP=0.0.0.0:0", "tokens and data travel to 0.0.0.0:0 without TLS")]
    [InlineData("HTTP=0.0.0.0:0 REQUIRE_TOKENS=0", "whoever reaches 0.0.0.0:0 can read and change all data")]
    [InlineData("HTTP=0.0.0.0:0 CERTS=c REQUIRE_TOKENS=0", "can read and change all data")]
    [InlineData("HTTP=0.0.0.0:0 CERTS=c HTTPS=0", "without TLS")]
    [InlineData("HTTP=127.0.0.1:0 HTTP_MONITORING=0.0.0.0:0", "without TLS")]
    public void An_unprotected_listener_on_a_network_needs_RAFT_INSECURE(string variables, string why)
    {
        Assert.Contains(why, Assert.Throws<BadVariableException>(() => Start(variables)).Message, StringComparison.Ordinal);
        Assert.Contains(why, Start($"{variables} INSECURE=1").Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HTTPS=1", "RAFT_HTTPS needs RAFT_CERTS")]
    [InlineData("AUDIT_WRITES=1 REQUIRE_TOKENS=0", "RAFT_AUDIT_WRITES needs")]
    [InlineData("HTTP_MAX_RATE=-1", "RAFT_HTTP_MAX_RATE: '-1'")]
    public void A_bad_variable_is_named(string variables, string why) =>
        Assert.StartsWith(why, Assert.Throws<BadVariableException>(() => Start(variables)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("HTTP=127.0.0.1:0")]
    [InlineData("HTTP=127.0.0.1:0 CERTS=c")]
    [InlineData("HTTP=0.0.0.0:0 INSECURE=1")]
    public void Every_listener_needs_tokens(string variables) => Assert.True(Start(variables).RequiresTokens);

    [Fact]
    public void RAFT_INSECURE_alone_turns_nothing_off() => Assert.True(
        Start("HTTP=0.0.0.0:0 CERTS=c INSECURE=1") is { HasHttps: true, RequiresTokens: true, MaxRate: > 0, Warning: null });

    private static ApiSecurity Start(string text)
    {
        var values = text.Split(' ').Select(pair => pair.Split('=')).ToDictionary(pair => $"RAFT_{pair[0]}", pair => pair[1]);
        var variables = new Variables(values.GetValueOrDefault);
        var (http, peers) = (ApiEnvironment.Listener(variables), PeerSecurity.Read(variables));
        var security = ApiSecurity.Read(variables, http, peers);
        security.RequireListeners(http, peers);
        return security;
    }
}
