using System.Net;
using Bank.Http;
using Xunit;

namespace Bank.Tests;

/// <summary>Three processes of the bank. One is killed and started again while customers move money.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class KillTests : IDisposable
{
    private const int Rounds = 15;
    private const int KillAt = 5;
    private const int RestartAt = 10;
    private const decimal Amount = 10;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string[] Names = ["ann", "bob", "carl", "dora"];

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };
    private readonly CancellationTokenSource _patience = new(Patience);
    private readonly ServiceProcesses _bank = new("bank.dll");

    public void Dispose()
    {
        _bank.Dispose();
        _patience.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task No_money_is_lost_or_made_when_a_node_is_killed()
    {
        await Task.WhenAll(Names.Select(name => SendAsync(HttpMethod.Put, $"accounts/{name}")));
        var transfers = 0;
        for (var round = 0; round < Rounds; round++)
        {
            if (round == KillAt) _bank.Kill(0);
            if (round == RestartAt) _bank.Restart(0);
            await Task.WhenAll(Names.Select(name => DepositAsync(name, round)));
            var done = await Task.WhenAll(Names.Select((name, i) => TransferAsync(name, Names[(i + 1) % Names.Length], round)));
            transfers += done.Count(isDone => isDone);
        }

        await ServiceProcesses.ReadyAsync(_http, _bank.Urls[0], _patience.Token);
        var accounts = await SettledAsync();
        Assert.Equal(Names, accounts.Select(account => account.Name));
        Assert.Equal(Rounds * Names.Length * Amount, accounts.Sum(account => account.Balance));
        Assert.Equal(Rounds * Names.Length, transfers);
    }

    private async Task DepositAsync(string name, int round)
    {
        using var answer = await SendAsync(
            HttpMethod.Post, $"accounts/{name}/deposits", new { Amount }, $"deposit {round} of {name}");
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Sends money on. Every third transfer goes to an account that does not exist, and comes back.</summary>
    private async Task<bool> TransferAsync(string from, string to, int round)
    {
        using var answer = await SendAsync(
            HttpMethod.Post,
            $"accounts/{from}/transfers",
            new { To = round % 3 == 0 ? "nobody" : to, Amount = 1 },
            $"transfer {round} of {from}");
        return answer.StatusCode == HttpStatusCode.OK;
    }

    /// <summary>Waits until no money is on its way, and returns the accounts as the restarted node has them.</summary>
    private Task<AccountBody[]> SettledAsync() => Eventually.GetAsync(
        async () => (await _http.GetFromJsonAsync<AccountBody[]>($"{_bank.Urls[0]}/api/accounts", _patience.Token))!,
        accounts => accounts.All(account => account.OnTheWay.Count == 0));

    /// <summary>Sends a request to any node. All attempts have the same key, so it is done once.</summary>
    private Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body = null, string? key = null) =>
        ServiceProcesses.AgainAsync(
            _bank.Urls,
            async url =>
            {
                using var request = new HttpRequestMessage(method, $"{url}/api/{path}");
                if (body is not null) request.Content = JsonContent.Create(body);
                if (key is not null) request.Headers.Add("Idempotency-Key", key);
                return await _http.SendAsync(request, _patience.Token);
            },
            _patience.Token);
}
