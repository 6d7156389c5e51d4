using System.Runtime.CompilerServices;

namespace Raft.Actors.Archives.Layout;

/// <summary>A store whose calls end even if it hangs, and whose objects are encrypted if there is a key. Thread-safe.</summary>
/// <param name="store">The store.</param>
/// <param name="key">The user's key; null for none.</param>
/// <param name="pause">Waits.</param>
/// <param name="oldKey">A key for reading; null for none.</param>
internal sealed class Bucket(
    IBackupStore store, string? key, Func<TimeSpan, CancellationToken, Task> pause, string? oldKey = null)
{
    private const int ReadBytes = 64 << 10;
    private const int MaxDownloads = 5;

    /// <summary>A store may take in so much before it sends it, at no less than this rate.</summary>
    private const int BufferedBytes = 32 << 20;
    private const int MinBytesPerSecond = 128 << 10;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly ObjectCipher? _cipher = key is null ? null : new ObjectCipher(key);

    public string Address => store.Address;

    public string KeyId => _cipher?.Id ?? "";

    /// <summary>The same store, for objects that a process with another key must read too.</summary>
    public Bucket Plain => new(store, key: null, pause);

    /// <summary>Returns the same store with the key that has this id, if that is the old one.</summary>
    public Bucket With(string keyId) =>
        keyId != KeyId && oldKey is not null && new Bucket(store, oldKey, pause) is var old && old.KeyId == keyId ? old : this;

    public long StoredLength(long length) => _cipher is null ? length : ObjectCipher.LengthOf(length);

    public Task<bool> CreateAsync(string name, ReadOnlyMemory<byte>[] parts, CancellationToken stop) =>
        CreateAsync(name, parts.ToAsyncEnumerable(), parts.Sum(part => (long)part.Length), stop);

    /// <returns>False if the object exists.</returns>
    public async Task<bool> CreateAsync(
        string name, IAsyncEnumerable<ReadOnlyMemory<byte>> parts, long length, CancellationToken stop)
    {
        using var call = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var content = new PartStream(_cipher?.EncryptAsync(name, parts) ?? parts);
        var created = store.CreateAsync(name, content, StoredLength(length), call.Token);
        var patience = Patience + TimeSpan.FromSeconds(Math.Min(length, BufferedBytes) / MinBytesPerSecond);
        for (var seen = content.Position; !await EndsAsync(created, patience, stop).ConfigureAwait(false);)
        {
            if (content.Position == seen) throw GiveUp(call, patience);
            seen = content.Position;
        }

        return await created.ConfigureAwait(false);
    }

    /// <exception cref="InvalidDataException">The object is missing or damaged.</exception>
    public async Task<T> ReadAsync<T>(string name, Func<Stream, Task<T>> read, CancellationToken stop)
    {
        var parts = PartsAsync(name, stop);
        var content = new PartStream(_cipher?.DecryptAsync(name, parts) ?? parts);
        await using var ending = content.ConfigureAwait(false);
        try
        {
            return await read(content).ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"The object {name} can't be used. {e.Message}", e);
        }
    }

    public async IAsyncEnumerable<BackupObject> ListAsync(string folder, [EnumeratorCancellation] CancellationToken stop)
    {
        using var call = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var objects = store.ListAsync(folder, call.Token).GetAsyncEnumerator(call.Token);
        try
        {
            while (await ListedAsync(objects.MoveNextAsync().AsTask(), call).ConfigureAwait(false)) yield return objects.Current;
        }
        finally
        {
            // An enumerator can't be disposed of while it runs.
            if (!call.IsCancellationRequested) await objects.DisposeAsync().ConfigureAwait(false);
        }
    }

    public async Task<bool> HasAsync(string name, CancellationToken stop)
    {
        using var call = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (await WithinAsync(store.OpenAsync(name, call.Token), call).ConfigureAwait(false) is not { } content) return false;
        await content.DisposeAsync().ConfigureAwait(false);
        return true;
    }

    public async Task DeleteAsync(string name, CancellationToken stop)
    {
        using var call = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var deleted = store.DeleteAsync(name, call.Token);
        if (!await EndsAsync(deleted, Patience, stop).ConfigureAwait(false)) throw GiveUp(call, Patience);
        if (deleted.Exception?.InnerException is IOException e) throw new IOException($"{name} can't be deleted. {e.Message}", e);
        await deleted.ConfigureAwait(false);
    }

    /// <summary>CancelAsync would continue in the thread pool, which a simulation must stay out of.</summary>
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    /// <summary>No SDK repeats a download that breaks. Objects never change, so the next one can skip the same bytes.</summary>
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> PartsAsync(string name, [EnumeratorCancellation] CancellationToken stop)
    {
        for (var (given, attempt) = (0L, 1); ; attempt++)
        {
            var parts = DownloadAsync(name, stop).GetAsyncEnumerator(stop);
            await using var ending = parts.ConfigureAwait(false);
            for (var read = 0L; ; given = Math.Max(given, read += parts.Current.Length))
            {
                try
                {
                    if (!await parts.MoveNextAsync().ConfigureAwait(false)) yield break;
                }
                catch (IOException) when (read > 0 && attempt < MaxDownloads)
                {
                    break;
                }

                if (read + parts.Current.Length > given) yield return parts.Current[(int)Math.Max(0, given - read)..];
            }
        }
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> DownloadAsync(
        string name, [EnumeratorCancellation] CancellationToken stop)
    {
        using var call = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var content = await WithinAsync(store.OpenAsync(name, call.Token), call).ConfigureAwait(false)
            ?? throw new InvalidDataException("It is missing.");
        await using var ending = content.ConfigureAwait(false);
        var buffer = new byte[ReadBytes];
        while (await WithinAsync(content.ReadAsync(buffer, call.Token).AsTask(), call).ConfigureAwait(false) is > 0 and var count)
            yield return buffer.AsMemory(0, count);
    }

    private async Task<bool> ListedAsync(Task<bool> next, CancellationTokenSource call)
    {
        long? Progress() => (store as ISortingStore)?.NamesRead;
        for (var seen = Progress(); !await EndsAsync(next, Patience, call.Token).ConfigureAwait(false); seen = Progress())
        {
            if (Progress() == seen) throw GiveUp(call, Patience);
        }

        return await next.ConfigureAwait(false);
    }

    private async Task<T> WithinAsync<T>(Task<T> work, CancellationTokenSource call) =>
        await EndsAsync(work, Patience, call.Token).ConfigureAwait(false)
            ? await work.ConfigureAwait(false)
            : throw GiveUp(call, Patience);

    private async ValueTask<bool> EndsAsync(Task work, TimeSpan time, CancellationToken stop)
    {
        if (work.IsCompleted) return true;
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny(work, pause(time, timer.Token)).ConfigureAwait(false);
        Cancel(timer);
        stop.ThrowIfCancellationRequested();
        return work.IsCompleted;
    }

    private IOException GiveUp(CancellationTokenSource call, TimeSpan time)
    {
        Cancel(call);
        return new IOException($"{Address} has not answered for {(int)time.TotalSeconds} s.");
    }
}
