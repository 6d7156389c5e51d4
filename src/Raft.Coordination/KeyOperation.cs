namespace Raft.Coordination;

/// <summary>What a <see cref="KeyOperation"/> does.</summary>
public enum KeyOperationKind
{
    /// <summary>Reads a key.</summary>
    Get = 0,

    /// <summary>Reads the keys with a prefix.</summary>
    GetPrefix = 1,

    /// <summary>Sets a key.</summary>
    Put = 2,

    /// <summary>Removes a key.</summary>
    Delete = 3,

    /// <summary>Removes the keys with a prefix.</summary>
    DeletePrefix = 4,
}

/// <summary>An operation of a <see cref="Transaction"/>. It sees the changes of the operations before it.</summary>
public sealed record KeyOperation
{
    private KeyOperation(KeyOperationKind kind, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        (Kind, Key) = (kind, key);
    }

    /// <summary>What it does.</summary>
    public KeyOperationKind Kind { get; }

    /// <summary>The key, or the prefix.</summary>
    public string Key { get; }

    /// <summary>The value of a put.</summary>
    public ReadOnlyMemory<byte> Value { get; private init; }

    /// <summary>The lease of a put; 0 for none.</summary>
    public long Lease { get; private init; }

    /// <summary>The time to live of a put, in whole milliseconds; null for none.</summary>
    public TimeSpan? TimeToLive { get; private init; }

    /// <summary>Maximum number of keys with the prefix; 0 for no limit of its own.</summary>
    public int Limit { get; private init; }

    /// <summary>The key after which a read by prefix begins; empty for none.</summary>
    public string After { get; private init; } = "";

    /// <summary>Reads a key. The result has no entry if the key does not exist.</summary>
    public static KeyOperation Get(string key) => new(KeyOperationKind.Get, key);

    /// <summary>Reads a page of the keys with a prefix, with their values.</summary>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    /// <param name="limit">Maximum number of keys, up to 1,000; 0 for that many.</param>
    /// <param name="after">Only keys after this one; empty for the first page.</param>
    public static KeyOperation GetPrefix(string prefix, int limit = 0, string after = "") =>
        new(KeyOperationKind.GetPrefix, prefix) { Limit = limit, After = after };

    /// <summary>Sets a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="lease">The lease with which the key ends; 0 for none, also if the key had one.</param>
    public static KeyOperation Put(string key, ReadOnlyMemory<byte> value, long lease = 0) =>
        new(KeyOperationKind.Put, key) { Value = value, Lease = lease };

    /// <summary>Sets a key that is deleted after a time, unless it is put again before.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">From 100 milliseconds to 3,650 days. It is rounded up to milliseconds.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is too short or too long.</exception>
    public static KeyOperation PutWithTimeToLive(string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive) =>
        timeToLive is { TotalMilliseconds: >= 100, TotalDays: <= 3650 }
            ? Put(key, value) with { TimeToLive = TimeSpan.FromMilliseconds((long)Math.Ceiling(timeToLive.TotalMilliseconds)) }
            : throw new ArgumentOutOfRangeException(nameof(timeToLive), "A time to live is from 100 milliseconds to 3,650 days.");

    /// <summary>Removes a key, if it exists.</summary>
    public static KeyOperation Delete(string key) => new(KeyOperationKind.Delete, key);

    /// <summary>Removes the keys with a prefix.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <param name="limit">
    /// Removes only the first keys, at most so many. With 0 it removes all, and the transaction is refused if it would remove
    /// more than 100,000.
    /// </param>
    /// <exception cref="ArgumentException">The prefix is empty, as a setting that is missing would leave it.</exception>
    public static KeyOperation DeletePrefix(string prefix, int limit = 0) => prefix is ""
        ? throw new ArgumentException(
            "An empty prefix would delete all keys. Name a prefix, or list the keys and delete each.", nameof(prefix))
        : new(KeyOperationKind.DeletePrefix, prefix) { Limit = limit };
}
