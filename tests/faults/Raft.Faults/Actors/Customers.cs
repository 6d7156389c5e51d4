using System.Diagnostics;
using System.Net;
using System.Text.Json;

namespace Raft.Faults.Actors;

/// <summary>
/// Customers who pay in money and send it to each other. Each repeats a request with the same key, at one process after the
/// other, until it is acknowledged. So they know the balance that each account must have.
/// </summary>
/// <param name="http">Sends the requests.</param>
internal sealed class Customers(HttpClient http)
{
    private const int Deposited = 10;

    /// <summary>Has no account, so money for it comes back.</summary>
    private const string Nobody = "nobody";

    private static readonly string[] Names = ["ann", "bob", "carl", "dora", "emil", "fay", "gina", "hugo"];
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, decimal> _balances = Names.ToDictionary(name => name, _ => 0m);
    private readonly Lock _lock = new();
    private long _lastAcknowledged = Stopwatch.GetTimestamp();

    /// <summary>The acknowledged transfers.</summary>
    public int Transfers { get; private set; }

    /// <summary>The longest time without an acknowledged request.</summary>
    public TimeSpan Outage { get; private set; }

    /// <summary>Opens the accounts, as soon as the bank serves.</summary>
    public async Task OpenAsync()
    {
        foreach (var name in Names) await SendAsync(HttpMethod.Put, name, body: null, key: null);
    }

    /// <summary>Counts transfers and outages anew.</summary>
    public void BeginRow() => (Transfers, Outage) = (0, TimeSpan.Zero);

    /// <summary>Moves money until the round ends, and then until all requests are acknowledged.</summary>
    public Task RunAsync(CancellationToken roundEnds)
    {
        _lastAcknowledged = Stopwatch.GetTimestamp();
        return Task.WhenAll(Names.Select(name => RunAsync(name, Random.Shared, roundEnds)));
    }

    /// <summary>Waits until no money is on its way, and compares all accounts at each process with what they must have.</summary>
    /// <returns>What is wrong.</returns>
    public async Task<IReadOnlyList<string>> CheckAsync()
    {
        var problems = new List<string>();
        for (var node = 0; node < BankProcesses.Count; node++)
        {
            var balances = await SettledAsync(node);
            foreach (var (name, expected) in _balances)
            {
                if (!balances.TryGetValue(name, out var found)) problems.Add($"n{node + 1} does not have the account {name}.");
                else if (found != expected)
                    problems.Add($"n{node + 1} has {found} for {name}, and the acknowledged requests make {expected}.");
            }
        }

        return problems;
    }

    private async Task RunAsync(string name, Random random, CancellationToken roundEnds)
    {
        while (!roundEnds.IsCancellationRequested)
        {
            await SendAsync(HttpMethod.Post, $"{name}/deposits", new { Amount = Deposited }, $"{Guid.NewGuid()}");
            lock (_lock) _balances[name] += Deposited;
            var to = random.Next(10) == 0 ? Nobody : Names[random.Next(Names.Length)];
            if (to == name) continue;
            var amount = random.Next(1, Deposited + 1);
            await SendAsync(HttpMethod.Post, $"{name}/transfers", new { To = to, Amount = amount }, $"{Guid.NewGuid()}");
            lock (_lock)
            {
                Transfers++;
                if (to == Nobody) continue;
                _balances[name] -= amount;
                _balances[to] += amount;
            }
        }
    }

    /// <exception cref="InvalidOperationException">The bank refused, or acknowledged nothing in time.</exception>
    private async Task SendAsync(HttpMethod method, string path, object? body, string? key)
    {
        var began = Stopwatch.GetTimestamp();
        for (var node = Random.Shared.Next(BankProcesses.Count); Stopwatch.GetElapsedTime(began) < Patience; node++)
        {
            using var request = new HttpRequestMessage(
                method, $"{BankProcesses.UrlOf(node % BankProcesses.Count)}/api/accounts/{path}");
            if (body is not null) request.Content = JsonContent.Create(body);
            if (key is not null) request.Headers.Add("Idempotency-Key", key);
            try
            {
                using var answer = await http.SendAsync(request);
                if (answer.IsSuccessStatusCode)
                {
                    Acknowledged();
                    return;
                }

                if (answer.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.BadRequest)
                    throw new InvalidOperationException($"{path} was refused: {await answer.Content.ReadAsStringAsync()}");
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // The process is dead, paused or cut off. Whether it did what was asked is unknown, so the key is used again.
            }

            await Task.Delay(Pause);
        }

        throw new InvalidOperationException($"{path} was not acknowledged within {Patience.TotalSeconds} s.");
    }

    private void Acknowledged()
    {
        lock (_lock)
        {
            var gap = Stopwatch.GetElapsedTime(_lastAcknowledged);
            if (gap > Outage) Outage = gap;
            _lastAcknowledged = Stopwatch.GetTimestamp();
        }
    }

    private async Task<IReadOnlyDictionary<string, decimal>> SettledAsync(int node)
    {
        var began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < Patience)
        {
            try
            {
                var accounts = await http.GetFromJsonAsync<JsonElement[]>($"{BankProcesses.UrlOf(node)}/api/accounts");
                if (accounts!.All(account => account.GetProperty("onTheWay").GetArrayLength() == 0))
                    return accounts!.ToDictionary(
                        account => account.GetProperty("name").GetString()!,
                        account => account.GetProperty("balance").GetDecimal());
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // The process is not back yet.
            }

            await Task.Delay(Pause);
        }

        throw new InvalidOperationException($"n{node + 1} did not settle within {Patience.TotalSeconds} s.");
    }
}
