using System.CommandLine;
using Raft.Actors.RocksDb;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.State;

/// <summary>
/// <c>engine-worker</c>: a <see cref="Worker"/> that uses an engine as a committer does, without Raft. Each order has the number
/// of rows that the store has, and the number to write or read.
/// </summary>
internal sealed class EngineWorker(Func<byte[], byte[]?> get, Action<IEnumerable<StoreChange>> commit, Action reclaim)
{
    public const string Name = "engine-worker";
    public const string Append = "append", Overwrite = "overwrite", Read = "read", Thin = "thin";

    private const int RowsPerCommit = 20_000;
    private const long CacheBytes = 48 << 20;

    private readonly Random _random = new(1);

    public static Command Create()
    {
        var (engine, data) = (new Argument<string>("engine"), new Argument<string>("data"));
        var command = new Command(Name, "A process of 'engines', which starts it.") { engine, data };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var folder = parsed.GetValue(data)!;
            using var sqlite = parsed.GetValue(engine) == "SQLite" ? new SqliteStore($"{folder}/rows.db", CacheBytes) : null;
            using var rocks = sqlite is null ? new RocksStore(new RocksEngine(CacheBytes), folder, id: 1, isNew: true) : null;
            var worker = rocks is null
                ? new EngineWorker(sqlite!.Get, sqlite!.Commit, sqlite!.Reclaim)
                : new EngineWorker(rocks.Get, rocks.Commit, rocks.Reclaim);
            await Worker.ServeAsync((_, _) => throw Worker.NoOrder(Worker.Run), worker.ObeyAsync);
        });
        return command;
    }

    private static byte[] KeyOf(int row) => RowKey.Encode(1, $"item-{row:D9}");

    private Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        var random = Enumerable.Range(0, numbers[1]).Select(_ => _random.Next(numbers[0]));
        switch (order)
        {
            case Append: Write(Enumerable.Range(numbers[0], numbers[1]), deletes: false); break;
            case Overwrite: Write(random, deletes: false); break;
            case Read when random.Any(row => get(KeyOf(row)) is null): throw new InvalidOperationException("A row is missing.");
            case Thin:
                Write(Enumerable.Range(0, numbers[0]).Where(row => row % 10 != 0), deletes: true);
                reclaim();
                break;
            default: break;
        }

        return Task.FromResult<long[]>([]);
    }

    /// <summary>A state machine reads a row before it changes it.</summary>
    private void Write(IEnumerable<int> rows, bool deletes)
    {
        foreach (var batch in rows.Chunk(RowsPerCommit))
        {
            commit(batch.Distinct().Order().Select(KeyOf).Select(key =>
            {
                get(key);
                var value = deletes ? null : new byte[StoredItems.KeyBytes];
                _random.NextBytes(value.AsSpan());
                return new StoreChange(key, value);
            }));
        }
    }
}
