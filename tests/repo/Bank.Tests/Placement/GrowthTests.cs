using System.Globalization;
using System.Text.Json;
using Bank.Http;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Xunit;
using Xunit.Abstractions;

namespace Bank.Tests.Placement;

/// <summary>A bank with placement grows and shrinks while customers move money and its processes are killed.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class GrowthTests : IDisposable
{
    private const int Accounts = 24;
    private const int Customers = 4;
    private const decimal Amount = 10;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly ITestOutputHelper _output;
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(8));
    private readonly ServiceProcesses _bank = new("Bank.Tests.dll", PlacedBank.Arguments);
    private readonly int[] _deposits = new int[Accounts];
    private readonly int[] _transfers = new int[Accounts];
    private readonly int[] _received = new int[Accounts];
    private volatile string[] _urls;
    private volatile bool _isClosed;
    private int _requests;

    public GrowthTests(ITestOutputHelper output) => (_output, _urls) = (output, [.. _bank.Urls]);

    public void Dispose()
    {
        _patience.Cancel();
        _bank.Dispose();
        foreach (var line in _bank.Log) _output.WriteLine(line);
        _patience.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task Every_balance_is_right_after_three_processes_have_become_six_and_then_four_under_kills()
    {
        await ForAllAsync(account => SendAsync(HttpMethod.Put, $"accounts/a{account}"));
        await ForAllAsync(account => DepositAsync(account, "first"));
        await SettledAsync(processes: 3);

        List<Task> running = [GrowAndShrinkAsync(), .. Enumerable.Range(0, Customers).Select(ServeAsync)];
        await foreach (var ended in Task.WhenEach(running)) await ended;

        // The keys have moved with the accounts, so these are not done again.
        await ForAllAsync(account => SendDepositAsync(account, "first"));
        await Eventually.GetAsync(() => ForAllAsync(GetAccountAsync), all => all.All(account => account.OnTheWay.Count == 0));
        var accounts = await ForAllAsync(GetAccountAsync);
        Assert.Equal(_deposits.Sum() * Amount, accounts.Sum(account => account.Balance));
        Assert.Equal(
            Enumerable.Range(0, Accounts).Select(i => (_deposits[i] * Amount) - _transfers[i] + _received[i]),
            accounts.Select(account => account.Balance));
        Assert.All(_received, received => Assert.True(received > 0));
    }

    private static async Task<T[]> ForAllAsync<T>(Func<int, Task<T>> call) =>
        await Task.WhenAll(Enumerable.Range(0, Accounts).Select(call));

    private static T Read<T>(string json) => JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web)!;

    private static int NumberOf(NodeId node) => int.Parse(node.Value[1..], CultureInfo.InvariantCulture) - 1;

    private async Task GrowAndShrinkAsync()
    {
        for (var added = 0; added < 3; added++) _urls = [.. _urls, _bank.Add(PlacedBank.Arguments)];
        await CrashAsync("a receiver", status => status.Moves.FirstOrDefault(move => move.To is not null)?.To);
        await CrashAsync("the planner", status => status.Moves.Count > 0 ? status.Planner : null);
        await SettledAsync(processes: 6);

        // One of the first members goes, and one that has joined.
        NodeId[] leaving = [new("n1"), new("n5")];
        foreach (var node in leaving) await SendAsync(HttpMethod.Put, $"drained/{node}");
        await CrashAsync("a process that is drained", status => status.Moves.Select(move => move.From).FirstOrDefault(IsLeaving));
        await StatusAsync(status => status.Processes.Count(process => process.State == ProcessState.Drained) == leaving.Length);
        foreach (var node in leaving) _bank.Kill(NumberOf(node));
        _urls = [.. _urls.Except(leaving.Select(node => _bank.Urls[NumberOf(node)]))];
        await SettledAsync(processes: 4);

        // The groups have lost none of their fault tolerance: they serve the rest of the test without one more process.
        _bank.Kill(1);
        _isClosed = true;

        bool IsLeaving(NodeId? node) => node is { } one && leaving.Contains(one);
    }

    /// <summary>Kills a process as soon as the status names one, and starts it again.</summary>
    private async Task CrashAsync(string role, Func<PlacementStatus, NodeId?> victimOf)
    {
        var victim = victimOf(await StatusAsync(status => victimOf(status) is not null, role))!.Value;
        _bank.Kill(NumberOf(victim));
        Note($"Killed {victim}, {role}.");
        _bank.Restart(NumberOf(victim), PlacedBank.Arguments);
    }

    private async Task SettledAsync(int processes)
    {
        var settled = await StatusAsync(
            status => status is { Planner: not null, Moves: [], Groups.Count: > 0 }
                && status.Processes.Count(process => process is { State: ProcessState.Up, Replicas: > 0 }) == processes
                && status.Groups.All(group => group is { Leader: not null, Voters.Count: 3, Problems: [] }),
            $"{processes} processes with replicas");
        Note($"{processes} processes hold {settled.Groups.Count} groups, after {_deposits.Sum()} deposits.");
    }

    private async Task<PlacementStatus> StatusAsync(Func<PlacementStatus, bool> condition, string what = "two drained processes")
    {
        var json = await Eventually.GetAsync(
            () => SendAsync(HttpMethod.Get, "placement"), json => condition(Read<PlacementStatus>(json)), what);
        return Read<PlacementStatus>(json);
    }

    /// <summary>A customer deposits money and sends some on. Every third transfer goes to no account, and comes back.</summary>
    private async Task ServeAsync(int customer)
    {
        using var pace = new PeriodicTimer(Pause);
        for (var turn = customer; !_isClosed || turn < 2 * Accounts; turn += Customers)
        {
            var (from, round) = (turn % Accounts, turn / Accounts);
            int? to = round % 3 == 2 ? null : (from + 1 + (round % (Accounts - 1))) % Accounts;
            await DepositAsync(from, $"{round}");
            await SendAsync(
                HttpMethod.Post, $"accounts/a{from}/transfers", new { To = $"a{to}", Amount = 1 }, $"transfer {round} of {from}");
            if (to is { } receiver)
            {
                _transfers[from]++;
                Interlocked.Increment(ref _received[receiver]);
            }

            await pace.WaitForNextTickAsync(_patience.Token);
        }
    }

    private async Task<int> DepositAsync(int account, string key)
    {
        await SendDepositAsync(account, key);
        return ++_deposits[account];
    }

    private Task<string> SendDepositAsync(int account, string key) =>
        SendAsync(HttpMethod.Post, $"accounts/a{account}/deposits", new { Amount }, $"deposit {key} of {account}");

    private async Task<AccountBody> GetAccountAsync(int account) =>
        Read<AccountBody>(await SendAsync(HttpMethod.Get, $"accounts/a{account}"));

    /// <summary>Sends a request to the next process, and to others while the answer is "try again". It must succeed.</summary>
    private async Task<string> SendAsync(HttpMethod method, string path, object? body = null, string? key = null)
    {
        var urls = _urls;
        var first = Interlocked.Increment(ref _requests) % urls.Length;
        using var answer = await ServiceProcesses.AgainAsync(
            [.. urls[first..], .. urls[..first]],
            async url =>
            {
                using var request = new HttpRequestMessage(method, $"{url}/api/{path}");
                if (body is not null) request.Content = JsonContent.Create(body);
                if (key is not null) request.Headers.Add("Idempotency-Key", key);
                return await _http.SendAsync(request, _patience.Token);
            },
            _patience.Token);
        var text = await answer.Content.ReadAsStringAsync(_patience.Token);
        Assert.True(answer.IsSuccessStatusCode, $"{method} {answer.RequestMessage!.RequestUri}: {answer.StatusCode} {text}");
        return text;
    }

    private void Note(string line) => _output.WriteLine($"{DateTimeOffset.Now:HH:mm:ss.fff} {line}");
}
