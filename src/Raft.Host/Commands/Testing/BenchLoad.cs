namespace Raft.Host.Commands.Testing;

/// <summary>What <c>raft bench</c> measures.</summary>
/// <param name="Mode">Either <see cref="Write"/> or <see cref="Read"/>.</param>
/// <param name="Clients">The number of clients, each with one request in flight.</param>
/// <param name="Count">The number of measured requests.</param>
/// <param name="Size">The size of each value in bytes.</param>
/// <param name="Warmup">The number of requests before the measurement; null to go on until the JIT compiler is quiet.</param>
internal sealed record BenchLoad(string Mode, int Clients, int Count, int Size, int? Warmup)
{
    /// <summary>Measure writes, each synced to disk on a majority.</summary>
    public const string Write = "write";

    /// <summary>Measure linearizable reads of existing keys.</summary>
    public const string Read = "read";

    private const int Keys = 1000;

    private readonly byte[] _value = new byte[Size];

    /// <summary>
    /// In read mode, writes every key so that each read finds a value; in write mode the first one, so that a cluster that
    /// accepts no writes is reported as such and not measured.
    /// </summary>
    public Task PrepareAsync(IBenchTarget target, CancellationToken cancellationToken)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, Mode == Read ? Clients : 1).Select(WriteAllAsync));

        async Task WriteAllAsync(int client)
        {
            for (var i = Interlocked.Increment(ref next); i < (Mode == Read ? Keys : 1); i = Interlocked.Increment(ref next))
            {
                cancellationToken.ThrowIfCancellationRequested();
                await WriteAsync(target, client, i).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Sends one request.</summary>
    /// <param name="target">The store to send it to.</param>
    /// <param name="client">The number of the client, from 0.</param>
    /// <param name="number">The request's number, which chooses the key.</param>
    public Task RequestAsync(IBenchTarget target, int client, int number) =>
        Mode == Read ? ReadAsync(target, client, number) : WriteAsync(target, client, number);

    private static string KeyOf(int number) => $"key-{number % Keys}";

    private Task WriteAsync(IBenchTarget target, int client, int number) => target.PutAsync(client, KeyOf(number), _value);

    private async Task ReadAsync(IBenchTarget target, int client, int number)
    {
        var bytes = await target.GetAsync(client, KeyOf(number)).ConfigureAwait(false);
        if (bytes != Size)
            throw new InvalidOperationException($"{KeyOf(number)} has {bytes} bytes, but {Size} bytes were written.");
    }
}
