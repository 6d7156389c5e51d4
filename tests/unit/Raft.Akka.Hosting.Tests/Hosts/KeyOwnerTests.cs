using System.Net;
using System.Security.Claims;
using System.Security.Principal;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>In a web request, an idempotency key belongs to the user, whichever client sends it.</summary>
public sealed class KeyOwnerTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public Task The_client_of_a_state_machine_refuses_the_key_of_another_user() =>
        RefusesBobAsync(user => new Claim("sub", user));

    [Theory]
    [InlineData("sub")]
    [InlineData(ClaimTypes.Name)]
    public Task The_same_identifier_at_another_identity_provider_is_another_user(string type) =>
        RefusesBobAsync(user => new Claim(type, "1001", ClaimValueTypes.String, issuer: $"provider of {user}"));

    [Fact]
    public Task A_generic_identity_has_its_own_keys() =>
        RefusesBobAsync(user => new GenericPrincipal(new GenericIdentity(user), []));

    [Fact]
    public Task So_has_an_identity_that_names_no_authentication() =>
        RefusesBobAsync(user => new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", user)])));

    [Fact]
    public Task So_has_each_user_behind_a_gateway() => RefusesBobAsync(user => new ClaimsPrincipal(
        [new ClaimsIdentity([new Claim("sub", "gateway")], "certificate"), new ClaimsIdentity([new Claim("sub", user)], "jwt")]));

    private Task RefusesBobAsync(Func<string, Claim> claimOf) =>
        RefusesBobAsync(user => new ClaimsPrincipal(new ClaimsIdentity([claimOf(user)], "test")));

    private async Task RefusesBobAsync(Func<string, ClaimsPrincipal> principalOf)
    {
        var app = Service.Builder(_root, "Development")
            .UseRaft(raft => raft.AddStateMachine<KeyValueStore>("store").AddActors(actors => actors.Add<Counter>())).Build();
        app.MapGet("/add/{user}", (HttpContext http, string user, IActorClient actors) =>
        {
            http.User = principalOf(user);
            return actors.Get<ICounter>("c").WithIdempotencyKey(new IdempotencyKey("order")).Add(1);
        });
        app.MapGet("/put/{user}", async (HttpContext http, string user, IRaftClient<KeyValueStore> store) =>
        {
            http.User = principalOf(user);
            var keys = new KeyValueClient(store.Group);
            return $"{await keys.PutAsync("k", "v"u8.ToArray(), default, new IdempotencyKey("order"))}";
        });
        await using var service = await Service.StartAsync(app);

        foreach (var path in (string[])["/put", "/add"])
        {
            var first = await service.Http.GetStringAsync($"{path}/ann");
            using var other = await service.Http.GetAsync($"{path}/bob");

            var again = await service.Http.GetStringAsync($"{path}/ann");
            Assert.Equal((HttpStatusCode.BadRequest, first), (other.StatusCode, again));
        }
    }
}
