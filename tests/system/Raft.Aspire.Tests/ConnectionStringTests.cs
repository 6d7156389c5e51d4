using Microsoft.Extensions.DependencyInjection;
using Raft.Client;
using Xunit;

namespace Raft.Aspire.Tests;

public sealed class ConnectionStringTests
{
    [Theory]
    [InlineData(null, "call WithReference")]
    [InlineData("http://localhost:8080", "such as Endpoints=")]
    [InlineData("Token=secret", "needs the URLs")]
    [InlineData("Endpoints=localhost:8080", "needs the URLs")]
    [InlineData("Endpoints=https://a;Tokn=secret", "unknown key")]
    [InlineData("Endpoints=https://a,http://b;Token=secret", "without TLS")]
    [InlineData("Endpoints=https://a;Timeout=5s", "number of seconds")]
    [InlineData("Endpoints=https://a;CaFile=missing.pem", "Name ca.pem")]
    public void A_bad_connection_string_gets_advice_without_the_token(string? text, string advice)
    {
        using var service = Samples.Service(text);

        var message = Assert.ThrowsAny<Exception>(service.Services.GetRequiredService<RaftKeyValueClient>).Message;

        Assert.Contains(advice, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_endpoint_keeps_the_path_of_its_proxy() => Assert.Equal(
        [new Uri("https://a/orders/v1/"), new Uri("https://b/v1/")],
        new ConnectionSettings("endpoints=https://a/orders/, https://b;ApiPrefix=/v1").Apis);
}
