using System.Net;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Client;
using Raft.Host.Tests.Services;
using Raft.Host.Tests.Storage.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>The HTTP client, and two services that have carried out one recovery (docs/design/lost-journals.md).</summary>
public sealed class RecoveredClusterTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly TaskCompletionSource<HttpStatusCode> _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose() => _root.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_client_of_one_execution_does_not_fail_over_to_the_other()
    {
        await using WebApplication first = await RecoveredAsync("first"), second = await RecoveredAsync("second");
        var (one, other) = (first.Urls.Single(), second.Urls.Single());
        using var client = new RaftKeyValueClient($"Endpoints={one},{other};ApiPrefix=/raft/api;Timeout=180");
        Assert.Null(await client.GetAsync("k"));
        await first.StopAsync();

        // The client keeps trying, so the test ends at the other service's first response.
        using var cancel = new CancellationTokenSource();
        var put = client.PutAsync("k", "v", cancellationToken: cancel.Token);
        var status = await _answered.Task.WaitAsync(JournalService.Patience);
        await cancel.CancelAsync();
        await Record.ExceptionAsync(() => put);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        using var newcomer = new RaftKeyValueClient($"Endpoints={other};ApiPrefix=/raft/api;Timeout=180");
        Assert.Null(await newcomer.GetAsync("k"));
        await second.StopAsync();
    }

    private async Task<WebApplication> RecoveredAsync(string folder)
    {
        var members = JournalService.Members(1);
        void Configure(AkkaConfigurationBuilder akka, string cluster) => akka
            .AddHocon($"{Shop.Quiet}\nraft.bootstrap-delay = 0s", HoconAddMode.Prepend)
            .WithSqliteJournal(_root.File(folder))
            .WithRaft<KeyValueStore>("a", raft =>
            {
                (raft.NodeId, raft.Members, raft.ClusterId) = ("n1", [.. members], cluster);
                if (cluster == "rescue") raft.Recovery = JournalService.Recovery(cluster, [new ClusterId("former")]);
            });
        await using (var former = await JournalService.StartAsync(akka => Configure(akka, "former")))
            await former.PutAsync("a", "key");

        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("service", akka => Configure(akka, "rescue"));
        builder.Services.AddRaftGroups();
        var app = builder.Build();
        app.Use(async (context, next) =>
        {
            await next(context);
            if (HttpMethods.IsPut(context.Request.Method)) _answered.TrySetResult((HttpStatusCode)context.Response.StatusCode);
        });
        app.MapOpenRaft(configure: options => (options.AllowChanges, options.IsKeyValueStore) = (true, true));
        await app.StartAsync();
        await new KeyValueClient(app.Services.GetRequiredService<RaftGroups>().GetClient("a")).GetAsync("key");
        return app;
    }
}
