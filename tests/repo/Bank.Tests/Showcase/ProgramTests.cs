using System.Net;
using System.Net.ServerSentEvents;
using System.Net.WebSockets;
using System.Text;
using Raft.ReplicatedActors;
using Xunit;

namespace Showcase.Tests;

/// <summary>Three nodes and a console client, used as the READMEs say. One node is killed in the middle of the chat.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ProgramTests : IDisposable
{
    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(4));
    private readonly ServiceProcesses _nodes = new("showcase.dll");

    public void Dispose()
    {
        _nodes.Dispose();
        _patience.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task The_shop_the_game_and_the_chat_work()
    {
        foreach (var url in _nodes.Urls) await ServiceProcesses.ReadyAsync(_http, url, _patience.Token);
        await ShopAsync();
        await CheckOutAsync();
        await PlayAsync();
        await using var console = _nodes.StartClient("--room", "general", "--name", "ann");
        await ChatAsync(console);
    }

    private async Task ShopAsync()
    {
        await using var events = await FollowAsync("carts/ann/events");
        await PostAsync("products/tea?count=3");
        await PostAsync("carts/ann/items?product=tea&count=2");
        Assert.Contains("Only 1 of tea left.", await PostAsync("carts/bob/items?product=tea&count=2", HttpStatusCode.Conflict));
        await PostAsync("carts/ann/checkout");

        Assert.Equal("""{"item":{"product":"tea","count":2,"reservation":1}}""", await NextAsync(events, "ItemAdded"));
        await NextAsync(events, "CheckedOut");
        await AwaitAsync("products/tea", """{"free":1,"sold":2,"lastReservation":1,"reserved":{}}""");
    }

    private async Task CheckOutAsync()
    {
        await PostAsync("products/coffee?count=50");
        await PostAsync("checkouts/1?customer=ann&product=coffee&count=20");
        await PostAsync("checkouts/2?customer=eve&product=coffee&count=1");
        await AwaitAsync("checkouts/1", """{"status":"Running","reason":null}""");
        await PostAsync("checkouts/1/approval?granted=true");

        Assert.Contains("charge", await _http.GetStringAsync($"{_nodes.Urls[1]}/checkouts/1/receipt", _patience.Token));
        await AwaitAsync("checkouts/2", """{"status":"Undone","reason":"The card was declined."}""");
        await AwaitAsync("products/coffee", """{"free":30,"sold":20,"lastReservation":2,"reserved":{}}""");
    }

    private async Task PlayAsync()
    {
        await using var events = await FollowAsync("lobbies/eu/matches/1/events");
        await PostAsync("lobbies/eu/players/ann");
        await PostAsync("lobbies/eu/players/ann", HttpStatusCode.Conflict);
        await PostAsync("lobbies/eu/players/bob");
        await PostAsync("lobbies/eu/matches/1?player=bob&guess=0");
        await NextAsync(events, "Countdown");
        for (var (low, high) = (1, 100); low <= high;)
        {
            var guess = (low + high) / 2;
            var answer = await PostAsync($"lobbies/eu/matches/1?player=ann&guess={guess}");
            (low, high) = (answer == "lower" ? low : guess + 1, answer == "higher" ? high : guess - 1);
        }

        Assert.Contains("eu/ann", await NextAsync(events, "Ended"));
        await AwaitAsync("lobbies/eu/players/ann", """{"coins":11,"stakes":1}""");
    }

    private async Task ChatAsync(ChildProcess console)
    {
        await console.Input.WriteLineAsync("hello");
        Assert.EndsWith(" ann: hello", Assert.Single(await console.UntilAsync(": ")));
        _nodes.Kill(0);
        await console.Input.WriteLineAsync("still here");
        Assert.EndsWith(" ann: still here", Assert.Single(await console.UntilAsync(": ")));

        using var hub = new ClientWebSocket();
        await hub.ConnectAsync(new Uri($"ws://{new Uri(_nodes.Urls[1]).Authority}/chat"), _patience.Token);
        await SendAsync(hub, """{"protocol":"json","version":1}""");
        var oldest = EventPosition.Oldest;
        await SendAsync(hub, $$"""{"type":4,"invocationId":"1","target":"Watch","arguments":["general","{{oldest}}"]}""");
        await SendAsync(hub, """{"type":1,"target":"Say","arguments":["general","bob","welcome"]}""");
        Assert.EndsWith(" bob: welcome", Assert.Single(await console.UntilAsync(": ")));
        Assert.Matches("hello.*still here.*welcome", await ReceiveAsync(hub, until: "welcome"));

        console.Input.Close();
        Assert.Equal(0, await console.ExitCodeAsync());
    }

    /// <summary>SignalR ends each message with a record separator.</summary>
    private Task SendAsync(ClientWebSocket hub, string json) =>
        hub.SendAsync(Encoding.UTF8.GetBytes($"{json}\u001e"), WebSocketMessageType.Text, endOfMessage: true, _patience.Token);

    private async Task<string> ReceiveAsync(ClientWebSocket hub, string until)
    {
        var (text, buffer) = ("", new byte[4096]);
        while (!text.Contains(until, StringComparison.Ordinal))
            text += Encoding.UTF8.GetString(buffer, 0, (await hub.ReceiveAsync(buffer, _patience.Token)).Count);
        return text;
    }

    private async Task<string> PostAsync(string path, HttpStatusCode expected = HttpStatusCode.OK)
    {
        var key = $"{Guid.NewGuid()}";
        using var answer = await ServiceProcesses.AgainAsync(
            _nodes.Urls,
            async url =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Post, $"{url}/{path}");
                request.Headers.Add("Idempotency-Key", key);
                return await _http.SendAsync(request, _patience.Token);
            },
            _patience.Token);
        var body = await answer.Content.ReadAsStringAsync(_patience.Token);
        Assert.True(answer.StatusCode == expected, $"{path}: {answer.StatusCode} {body}");
        return body;
    }

    private Task<string> AwaitAsync(string path, string expected) =>
        Eventually.GetAsync(() => _http.GetStringAsync($"{_nodes.Urls[1]}/{path}", _patience.Token), body => body == expected);

    private async Task<IAsyncEnumerator<SseItem<string>>> FollowAsync(string path) => SseParser
        .Create(await _http.GetStreamAsync($"{_nodes.Urls[2]}/{path}", _patience.Token))
        .EnumerateAsync(_patience.Token)
        .GetAsyncEnumerator(_patience.Token);

    private static async Task<string> NextAsync(IAsyncEnumerator<SseItem<string>> events, string type)
    {
        do Assert.True(await events.MoveNextAsync(), $"The stream ended before {type}.");
        while (events.Current.EventType != type);
        return events.Current.Data;
    }
}
