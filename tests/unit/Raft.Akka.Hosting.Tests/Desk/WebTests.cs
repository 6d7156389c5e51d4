using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.Extensions.DependencyInjection;
using Raft.Hosting.Tests.Hosts;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Desk;

public sealed class WebTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task A_wrong_name_of_an_actor_is_a_bad_request_and_another_wrong_argument_is_not(string environment)
    {
        var app = Service.Builder(_root, environment).UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build();
        app.MapGet("/counter", (string name, IActorClient actors) => actors.Get<ICounter>(name).Add(1));
        app.MapGet("/class", (string name, IActorClient actors) => actors.Get<Counter>(name).Name);
        app.MapGet("/room", (string name, IActorClient actors) => actors.Get<IRoom>(name).Describe());
        app.MapGet("/player", (string name, IActorClient actors) => actors.Get<IPlayer>(name).Describe());
        app.MapGet("/bug", int () => throw new ArgumentException("A bug."));
        await using var service = await Service.StartAsync(app);
        (string Path, string Why)[] wrong =
        [
            ($"/counter?name={new string('x', 300)}", "An actor's name has 1 to 255 characters, but this one has 300."),
            ("/counter?name=", "An actor's name has 1 to 255 characters, but this one has 0."),
            ($"/class?name={new string('x', 256)}", "An actor's name has 1 to 255 characters, but this one has 256."),
            ("/room?name=one", "The key of IRoom is an integer, and 'one' is not."),
            ("/player?name=7", "The key of IPlayer is a Guid, and '7' is not."),
        ];

        foreach (var (path, why) in wrong)
        {
            using var answer = await service.Http.GetAsync(path);
            var problem = await answer.Content.ReadFromJsonAsync<ProblemDetails>();
            Assert.Equal((HttpStatusCode.BadRequest, why), (answer.StatusCode, problem!.Detail));
        }

        Assert.Equal(HttpStatusCode.InternalServerError, (await service.Http.GetAsync("/bug")).StatusCode);
    }

    [Fact]
    public async Task The_tool_that_writes_a_document_gets_the_routes_and_starts_no_node()
    {
        var builder = Service.Builder(_root, "Production", "Data=");
        builder.Services.AddEndpointsApiExplorer();
        RaftHostExtensions.Add(
            builder.Services, builder.Configuration, builder.Environment, raft => raft.AddActors(actors => actors.Add<Counter>()),
            isOnlyDescribed: true);
        builder.Services.AddSingleton<global::Akka.Actor.ActorSystem>(_ => throw new InvalidOperationException("A node starts."));
        await using var app = builder.Build();
        app.MapGet("/{name}", (string name, IActorClient actors) => actors.Get<ICounter>(name).Add(1));

        await app.StartAsync();

        var routes = app.Services.GetRequiredService<IApiDescriptionGroupCollectionProvider>().ApiDescriptionGroups.Items;
        Assert.Equal(["name"], routes.Single().Items.Single().ParameterDescriptions.Select(one => one.Name));
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path));
    }
}
