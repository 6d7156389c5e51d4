using System.Collections.Concurrent;
using Bank.Http;
using Xunit;

namespace Bank.Tests.Backups;

/// <summary>
/// Pays 1, 2, 3 and so on from one account to another. So a balance says how many transfers have arrived, and one that was
/// skipped, halved or doubled leaves a balance that is no such sum. Customers with an odd number use a <see cref="Teller"/>.
/// </summary>
internal sealed class Customer(int number, HttpClient http, IReadOnlyList<string> urls)
{
    private const decimal Fortune = Domain.Account.MaxAmount;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<DateTimeOffset> _begun = [], _acknowledged = [];
    private readonly string _payer = $"payer-{number}", _payee = $"payee-{number}";

    public int AcknowledgedBy(DateTimeOffset time) => _acknowledged.Count(one => one <= time);

    public int BegunBy(DateTimeOffset time) => _begun.Count(one => one <= time);

    public async Task OpenAsync(CancellationToken stop)
    {
        await SendAsync(HttpMethod.Put, $"accounts/{_payer}", body: null, stop);
        await SendAsync(HttpMethod.Put, $"accounts/{_payee}", body: null, stop);
        await SendAsync(HttpMethod.Post, $"accounts/{_payer}/deposits", new { Amount = Fortune }, stop);
    }

    public async Task PayAsync(CancellationToken stop)
    {
        var path = $"{(number % 2 == 0 ? "accounts" : "tellers")}/{_payer}/transfers";
        using var pace = new PeriodicTimer(Pace);
        while (await pace.WaitForNextTickAsync(stop))
        {
            _begun.Enqueue(DateTimeOffset.UtcNow);
            await SendAsync(HttpMethod.Post, path, new { To = _payee, Amount = _begun.Count }, stop);
            _acknowledged.Enqueue(DateTimeOffset.UtcNow);
        }
    }

    public Task VisitTellerAsync(CancellationToken stop) => SendAsync(HttpMethod.Put, $"tellers/{_payer}", body: null, stop);

    /// <summary>Waits until the accounts show whole transfers only, and returns their number.</summary>
    public async Task<int> SettledAsync(CancellationToken stop)
    {
        var settled = await Eventually.GetAsync(
            async () =>
            {
                var (payer, payee) = (await ReadAsync(_payer, stop), await ReadAsync(_payee, stop));
                return new { payer.Name, Paid = Fortune - payer.Balance, Got = payee.Balance, OnTheWay = payer.OnTheWay.Count };
            },
            books => books.OnTheWay == 0 && books.Paid == books.Got && double.IsInteger(TransfersIn(books.Got)));
        return (int)TransfersIn(settled.Got);
    }

    /// <summary>Sends a request to any node. All attempts have the same key, so it is done once.</summary>
    public async Task SendAsync(HttpMethod method, string path, object? body, CancellationToken stop)
    {
        var key = $"{Guid.NewGuid()}";
        using var answer = await AskAnyAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{path}: {answer.StatusCode} {await answer.Content.ReadAsStringAsync(stop)}");

        Task<HttpResponseMessage> AskAnyAsync() => ServiceProcesses.AgainAsync(
            [.. urls.Skip(number % urls.Count), .. urls],
            async url =>
            {
                using var request = new HttpRequestMessage(method, $"{url}/api/{path}") { Content = JsonContent.Create(body) };
                request.Headers.Add("Idempotency-Key", key);
                return await http.SendAsync(request, stop);
            },
            stop);
    }

    /// <summary>Solves 1 + 2 + … + n = sum.</summary>
    private static double TransfersIn(decimal sum) => (Math.Sqrt((8 * (double)sum) + 1) - 1) / 2;

    private async Task<AccountBody> ReadAsync(string name, CancellationToken stop)
    {
        using var answer = await ServiceProcesses.AgainAsync(urls, to => http.GetAsync($"{to}/api/accounts/{name}", stop), stop);
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<AccountBody>(stop))!;
    }
}
