using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.Remote;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>A web tier that is not a node of its service.</summary>
public sealed class ServiceClientTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_web_tier_with_a_clients_certificate_streams_events_that_a_browser_resumes_after_a_restart()
    {
        await using var shop = new Shop();
        RaftCertificates.Issue(shop.PathOf("ca"), "shop", "n1", shop.PathOf("certs"));
        RaftCertificates.IssueClient(shop.PathOf("ca"), "shop", "web", shop.PathOf("web"));
        shop.More = akka => akka.WithRaftTls(shop.PathOf("certs"));
        await shop.StartAsync("n1");
        await using var web = await StartWebTierAsync(shop);
        var till = web.Services.GetRequiredService<IActorClient>().Get<Till>("7");
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var http = new HttpClient { BaseAddress = new Uri(web.Urls.Single()) };
        async Task<HttpResponseMessage> OpenAsync(string? lastId)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/7");
            if (lastId is not null) request.Headers.Add("Last-Event-ID", lastId);
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience.Token);
        }

        using var first = await OpenAsync(lastId: null);
        await till.TellAsync(new Label("<b>\n\nid: 1"));
        var (data, id) = await NextAsync(first, patience.Token);
        await till.TellAsync(new Label("missed"));
        foreach (var name in (string[])["tills-0", "tills-1"])
        {
            // The group without the till may not have committed anything yet.
            var group = shop["n1"].GetGroup(name);
            await Eventually.TrueAsync(async () => (await group.GetStatusAsync(TimeSpan.FromSeconds(30))).CommitIndex.Value > 0);
            await group.TakeSnapshotAsync(TimeSpan.FromSeconds(30));
        }

        await shop.StopAsync();
        await shop.StartAsync("n1");

        Assert.Equal(new Label("<b>\n\nid: 1"), JsonSerializer.Deserialize<Label>(data, JsonSerializerOptions.Web));
        using var resumed = await OpenAsync(id);
        Assert.Equal("""{"text":"missed"}""", (await NextAsync(resumed, patience.Token)).Data);
        using var foreign = await OpenAsync("1-0123456789abcdef");
        using var nonsense = await OpenAsync("nonsense");
        Assert.Equal((HttpStatusCode.Gone, HttpStatusCode.BadRequest), (foreign.StatusCode, nonsense.StatusCode));
    }

    /// <summary>Reads up to the first event that has no name.</summary>
    private static async Task<(string Data, string? Id)> NextAsync(HttpResponseMessage response, CancellationToken stop)
    {
        await foreach (var next in SseParser.Create(await response.Content.ReadAsStreamAsync(stop)).EnumerateAsync(stop))
        {
            if (next.EventType == SseParser.EventTypeDefault) return (next.Data, next.EventId);
        }

        throw new EndOfStreamException();
    }

    private static async Task<WebApplication> StartWebTierAsync(Shop shop)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddReplicatedActors().AddAkka("shop", akka => akka
            .AddHocon($"{Shop.Quiet}\nraft.client.request-timeout = 60s", HoconAddMode.Append)
            .WithRaftTls(shop.PathOf("web"), tls => tls.ClientName = "web")
            .WithReplicatedActorsClient("tills", client => client.Contacts = [shop.MemberOf("n1")]));
        var app = builder.Build();
        app.MapGet("/{name}", (string name, IActorClient actors) =>
            actors.Get<Till>(name).WatchAsync<Label>().ToServerSentEvents());
        await app.StartAsync();
        return app;
    }
}
