using Xunit;

namespace Raft.Actors.Persistence.Tests;

[Trait(Lane.Name, Lane.Soak)]
public sealed class CartsTests
{
    [Fact]
    public async Task Sharded_carts_survive_the_loss_of_the_first_process_with_its_disk()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var service = new ServiceProcesses("carts.dll", "--Logging:LogLevel:Akka", "Information");
        using var http = new HttpClient();
        var carts = Enumerable.Range(0, 12).ToArray();

        // The first process is the oldest, so it has the shard coordinator.
        foreach (var url in service.Urls) await Task.WhenAll(carts.Select(cart => AddAsync(url, cart, "tea")));

        // A process serves carts while it is still joining. Akka.Cluster would not count it, see no majority, and down all.
        await Eventually.TrueAsync(() => IsMember("n2") && IsMember("n3"));
        service.Kill(0);
        Directory.Delete(Path.Combine(service.Data, "n1"), recursive: true);

        var items = await Task.WhenAll(carts.Select(cart => AddAsync(service.Urls[1], cart, "jam")));
        Assert.All(items, cart => Assert.Equal(["tea", "jam"], cart));

        // The manager of the shard coordinator leaves its first state when its process is up.
        bool IsMember(string node) => service.Log.Any(line =>
            line.StartsWith(node, StringComparison.Ordinal) && line.Contains("[Start -> Younger]", StringComparison.Ordinal));

        async Task<string[]> AddAsync(string url, int cart, string item)
        {
            try
            {
                using var answer = await ServiceProcesses.AgainAsync(
                    [url], to => http.PutAsync($"{to}/carts/c{cart}/{item}", null, patience.Token), patience.Token);
                return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<string[]>(patience.Token))!;
            }
            catch (OperationCanceledException e)
            {
                throw new TimeoutException($"Cart {cart} did not take {item}.\n{string.Join('\n', service.Log)}", e);
            }
        }
    }
}
