using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>In a web request, an idempotency key belongs to the user, whichever client sends it.</summary>
public sealed class KeyOwnerTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public Task The_client_of_a_state_machine_refuses_the_key_of_another_user() => RefusesBobAsync(user => new("sub", user));

    [Theory]
    [InlineData("sub")]
    [InlineData(ClaimTypes.Name)]
    public Task The_same_identifier_at_another_identity_provider_is_another_user(string type) =>
        RefusesBobAsync(user => new(type, "1001", ClaimValueTypes.String, issuer: $"provider of {user}"));

    private async Task RefusesBobAsync(Func<string, Claim> claimOf)
    {
        var app = Service.Builder(_root, "Development").UseRaft(raft => raft.AddStateMachine<KeyValueStore>("store")).Build();
        app.MapGet("/put/{user}", async (HttpContext http, string user, IRaftClient<KeyValueStore> store) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([claimOf(user)], "test"));
            var keys = new KeyValueClient(store.Group);
            return $"{await keys.PutAsync("k", "v"u8.ToArray(), default, new IdempotencyKey("order"))}";
        });
        await using var service = await Service.StartAsync(app);

        var first = await service.Http.GetStringAsync("/put/ann");
        using var other = await service.Http.GetAsync("/put/bob");

        Assert.Equal((HttpStatusCode.BadRequest, first), (other.StatusCode, await service.Http.GetStringAsync("/put/ann")));
    }
}
