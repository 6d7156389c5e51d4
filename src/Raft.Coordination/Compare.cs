namespace Raft.Coordination;

/// <summary>What a <see cref="Compare"/> looks at.</summary>
public enum CompareTarget
{
    /// <summary>The number of puts since the key was created.</summary>
    Version = 0,

    /// <summary>The log index of the put that created the key.</summary>
    CreateRevision = 1,

    /// <summary>The log index of the key's last put, which etcd calls the mod revision.</summary>
    Revision = 2,

    /// <summary>The value, byte by byte.</summary>
    Value = 3,

    /// <summary>The key's lease.</summary>
    Lease = 4,
}

/// <summary>How what the store has must relate to the operand of a <see cref="Compare"/>.</summary>
public enum CompareOperator
{
    /// <summary>It is equal.</summary>
    Equal = 0,

    /// <summary>It is greater.</summary>
    Greater = 1,

    /// <summary>It is less.</summary>
    Less = 2,

    /// <summary>It is not equal.</summary>
    NotEqual = 3,
}

/// <summary>
/// A condition of a <see cref="Transaction"/>. The numbers of a key that does not exist are 0, and no comparison of its value
/// holds.
/// </summary>
/// <param name="Key">The key.</param>
/// <param name="Target">What is compared.</param>
/// <param name="Operator">How it is compared.</param>
/// <param name="Number">The operand, unless the value is compared.</param>
/// <param name="Bytes">The operand if the value is compared.</param>
public sealed record Compare(
    string Key, CompareTarget Target, CompareOperator Operator, long Number = 0, ReadOnlyMemory<byte> Bytes = default)
{
    /// <summary>The key exists.</summary>
    public static Compare Exists(string key) => CreateRevision(key, CompareOperator.Greater, 0);

    /// <summary>The key does not exist.</summary>
    public static Compare Absent(string key) => CreateRevision(key, CompareOperator.Equal, 0);

    /// <inheritdoc cref="CompareTarget.Value"/>
    public static Compare Value(string key, CompareOperator relation, ReadOnlyMemory<byte> value) =>
        new(key, CompareTarget.Value, relation, Bytes: value);

    /// <inheritdoc cref="CompareTarget.Version"/>
    public static Compare Version(string key, CompareOperator relation, long version) =>
        new(key, CompareTarget.Version, relation, version);

    /// <inheritdoc cref="CompareTarget.CreateRevision"/>
    public static Compare CreateRevision(string key, CompareOperator relation, long revision) =>
        new(key, CompareTarget.CreateRevision, relation, revision);

    /// <inheritdoc cref="CompareTarget.Revision"/>
    public static Compare Revision(string key, CompareOperator relation, long revision) =>
        new(key, CompareTarget.Revision, relation, revision);

    /// <inheritdoc cref="CompareTarget.Lease"/>
    public static Compare Lease(string key, CompareOperator relation, long lease) =>
        new(key, CompareTarget.Lease, relation, lease);
}
