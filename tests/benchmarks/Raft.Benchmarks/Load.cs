using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks;

/// <summary>A load that is measured.</summary>
/// <param name="Name">The kind of request, as it is printed.</param>
/// <param name="Clients">The number of clients, each with one request in flight.</param>
/// <param name="Actors">The number of actors that are called; 0 for a load of keys.</param>
internal sealed record Load(string Name, int Clients, int Actors = 0)
{
    /// <summary>The name of writes of keys.</summary>
    public const string Writes = "writes";

    /// <summary>The name of linearizable reads of keys.</summary>
    public const string Reads = "reads";

    /// <summary>The number of keys that the requests use in turn.</summary>
    public const int Keys = 1000;

    /// <summary>The bytes of every value.</summary>
    public static readonly byte[] Payload = new byte[256];

    /// <summary>The key of a request.</summary>
    public static string KeyOf(int number) => $"key-{number % Keys}";

    /// <summary>Returns the loads of a kind of request with each number of clients.</summary>
    public static Load[] Of(string name, IEnumerable<int> clients) => [.. clients.Select(n => new Load(name, n))];

    /// <summary>Writes each key once, so that reads find it.</summary>
    /// <exception cref="InvalidOperationException">A write failed.</exception>
    public static async Task WriteKeysAsync(int clients, Func<int, int, Task> write, CancellationToken cancellationToken)
    {
        var result = await LoadGenerator.RunAsync(clients, number => number < Keys, write, cancellationToken);
        if (result.FirstError is { } error) throw new InvalidOperationException($"A first write failed: {error.Message}");
    }
}
