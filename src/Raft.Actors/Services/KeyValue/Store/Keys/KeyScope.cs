using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>The keys to which a client is limited: those that start with one of some prefixes. Immutable.</summary>
internal sealed class KeyScope
{
    /// <summary>With a prefix before it, this follows every key that has the prefix.</summary>
    private static readonly string Last = new(char.MaxValue, KeyValueStore.MaxKeyBytes);

    private readonly string[] _prefixes;
    private long _id;

    /// <param name="prefixes">The prefixes. Without any, the scope has no key.</param>
    public KeyScope(IEnumerable<string> prefixes)
    {
        List<string> shortest = [];
        foreach (var prefix in prefixes.Order(StringComparer.Ordinal))
        {
            if (shortest.Count == 0 || !prefix.StartsWith(shortest[^1], StringComparison.Ordinal)) shortest.Add(prefix);
        }

        _prefixes = [.. shortest];
    }

    /// <summary>The prefixes in order, without those that another one includes.</summary>
    public IReadOnlyList<string> Prefixes => _prefixes;

    /// <summary>The same for scopes with the same keys, and never 0. Snapshots contain it.</summary>
    public long Id => _id != 0 ? _id : _id = BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(ToProto().ToByteArray())) | 1;

    /// <returns>Null for a request that is not limited.</returns>
    public static KeyScope? Of(Scope? scope) => scope is null ? null : new KeyScope(scope.Prefixes);

    public Scope ToProto() => new() { Prefixes = { _prefixes } };

    /// <summary>Returns whether the scope has a key, and so all keys that start with it.</summary>
    public bool Contains(string key) => PrefixOf(key) is not null;

    /// <summary>Returns whether the scope has all of some ordered keys. It looks at one key for each prefix.</summary>
    /// <param name="keysAfter">Returns those of the keys that follow a text.</param>
    public bool ContainsAll(Func<string, IEnumerable<string>> keysAfter)
    {
        for (var after = ""; keysAfter(after).FirstOrDefault() is { } key;)
        {
            if (PrefixOf(key) is not { } prefix) return false;
            after = prefix + Last;
        }

        return true;
    }

    private string? PrefixOf(string key) => Array.Find(_prefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal));
}
