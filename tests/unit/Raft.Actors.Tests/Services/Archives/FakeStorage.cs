using System.Text;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Archives;

/// <summary>A store in memory, and the virtual clock of its services. All work happens in <see cref="Run"/>.</summary>
internal sealed class FakeStorage : IBackupStore
{
    private readonly PriorityQueue<TaskCompletionSource, (TimeSpan At, int Order)> _timers = new();
    private readonly HashSet<string> _opened = [];
    private int _numbers;

    public string Address => "the store";

    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The start of the names that can't be written; null for none.</summary>
    public string? Refused { get; set; }

    /// <summary>The start of the names that can't be read; null for none.</summary>
    public string? Offline { get; set; }

    /// <summary>Whether the next download of each object breaks in its middle.</summary>
    public bool BreaksDownloads
    {
        get;
        set
        {
            field = value;
            _opened.Clear();
        }
    }

    /// <summary>Whether it keeps what is deleted, as a container with a retention policy does.</summary>
    public bool IsImmutable { get; set; }

    /// <summary>The listings and uploads.</summary>
    public int DearRequests { get; private set; }

    public TimeSpan Now { get; private set; }

    public int NextNumber() => ++_numbers;

    public Bucket BucketOf(string? key = null, string? oldKey = null) => new(this, key, PauseAsync, oldKey);

    public string[] NamesIn(string folder) => [.. Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))];

    public Task PauseAsync(TimeSpan time, CancellationToken stop)
    {
        var timer = new TaskCompletionSource();
        _timers.Enqueue(timer, (Now + time, NextNumber()));
        return timer.Task.WaitAsync(stop);
    }

    public void Run(int seconds = 5)
    {
        // With xUnit's context, continuations would go to the thread pool.
        var (end, context) = (Now + TimeSpan.FromSeconds(seconds), SynchronizationContext.Current);
        SynchronizationContext.SetSynchronizationContext(null);
        while (_timers.TryPeek(out _, out var due) && due.At <= end)
        {
            Now = due.At;
            _timers.Dequeue().SetResult();
        }

        Now = end;
        SynchronizationContext.SetSynchronizationContext(context);
    }

    public async Task<RestorePlan> FindAsync(
        int? history = null, DateTimeOffset? at = null, string? key = null, int? span = null) =>
        await (await ArchiveContents.ReadAsync(BucketOf(key), default)).FindAsync(at, history, default, span);

    /// <summary>Returns the state of the last group of a <see cref="FakeService"/>, and a line for each warning.</summary>
    public async Task<string> RestoreAsync(int? history = null, DateTimeOffset? at = null, string? key = null, int? span = null)
    {
        var plan = await FindAsync(history, at, key, span);
        var (group, state) = ((await plan.ReadGroupsAsync(default))[^1].Journal.Group, default(string));
        while (state is null) state = await plan.TryReadBaseAsync(group, ReadAsync, default);
        await foreach (var (_, entries) in plan.ReadLogAsync(default).Where(run => run.Group == group))
            state += FakeService.StateOf(entries);
        return string.Join('\n', plan.Warnings.Prepend(state));

        static async Task<string> ReadAsync(SnapshotBytes header, Stream content)
        {
            using var bytes = new MemoryStream();
            await RaftBackup.ReadBytesAsync(content, header, part => bytes.WriteAsync(part).AsTask(), default);
            return Encoding.ASCII.GetString(bytes.ToArray());
        }
    }

    public async Task<string> RefusalAsync(string? key = null) =>
        (await Xunit.Assert.ThrowsAsync<InvalidDataException>(() => RestoreAsync(key: key))).Message;

    public async Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken)
    {
        DearRequests++;
        if (Refused is not null && name.StartsWith(Refused, StringComparison.Ordinal)) throw new IOException("It is full.");
        var bytes = new byte[length];
        await content.ReadExactlyAsync(bytes, cancellationToken);
        return Objects.TryAdd(name, bytes);
    }

    public Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken) =>
        Offline is not null && name.StartsWith(Offline, StringComparison.Ordinal)
            ? Task.FromException<Stream?>(new IOException("It is offline."))
            : Task.FromResult<Stream?>(!Objects.TryGetValue(name, out var bytes) ? null
                : _opened.Add(name) && BreaksDownloads ? new BrokenStream(bytes)
                : new MemoryStream(bytes));

    public IAsyncEnumerable<BackupObject> ListAsync(string folder, CancellationToken cancellationToken)
    {
        DearRequests++;
        return Array.ConvertAll(NamesIn(folder), name => new BackupObject(name, Objects[name].Length)).ToAsyncEnumerable();
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(!IsImmutable && Objects.Remove(name));

    private sealed class BrokenStream(byte[] bytes) : MemoryStream(bytes, 0, bytes.Length / 2)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Position < Length ? base.ReadAsync(buffer, cancellationToken) : throw new IOException("It was reset.");
    }
}
