using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.StateMachines;

/// <summary>
/// What a state machine may use besides its state and the command, because it is the same on every node, even when the command
/// is applied again after a restart: the command's place in the log, the time, and sources of ids and random numbers. It also
/// collects the command's effects. For a unit test of a state machine, <c>new CommandContext(new LogIndex(1))</c> is
/// enough.
/// </summary>
/// <param name="index">The command's log index.</param>
/// <param name="term">The term of the leader that accepted the command.</param>
/// <param name="time">The log time.</param>
/// <param name="group">The Raft group.</param>
public sealed class CommandContext(LogIndex index, Term term = default, TimeSpan time = default, GroupId group = default)
{
    private const int GuidBytes = 16;
    private const int VersionByte = 6;
    private const int VariantByte = 8;

    private Random? _random;
    private List<Effect>? _emitted;
    private List<Guid>? _withdrawn;
    private ulong _ids;
    private PublishedChanges? _changes;

    /// <summary>The command's log index. It increases from command to command, not always by one (Raft §5.3).</summary>
    public LogIndex Index => index;

    /// <summary>The term of the leader that accepted the command. It never decreases (Raft §5.1).</summary>
    public Term Term => term;

    /// <summary>
    /// The log time when the leader accepted the command: how long the group has had a leader so far, to the millisecond. It
    /// never decreases, and it does not depend on any machine's date. Measure timeouts and leases with it.
    /// </summary>
    public TimeSpan Time => time;

    /// <summary>
    /// Random numbers, the same on every node and in every version of .NET. Anybody who can read the log can predict them, so
    /// never use them for secrets.
    /// </summary>
    public Random Random => _random ??= new StableRandom(BinaryPrimitives.ReadUInt64LittleEndian(Hash(ulong.MaxValue)));

    /// <summary>
    /// Returns a new id, the same on every node (RFC 9562, version 8). No other command of the group gets it, and a collision
    /// with another group is very unlikely. It is not secret.
    /// </summary>
    public Guid NewGuid()
    {
        var bytes = Hash(_ids++);
        bytes[VersionByte] = (byte)((bytes[VersionByte] & 0x0f) | 0x80);
        bytes[VariantByte] = (byte)((bytes[VariantByte] & 0x3f) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>
    /// Makes the leader deliver an effect after this command is committed, at least once, even if the leader changes. The process
    /// of the leader needs an <c>EffectService</c> or <c>RaftGroup.DeliverEffectsAsync</c>. Effects can overtake each other.
    /// </summary>
    /// <param name="effect">Bytes that tell the receiver what to do. They must not change.</param>
    /// <param name="delay">How long to wait in log time, in whole milliseconds. A delayed effect is a durable timer.</param>
    /// <returns>The effect's id, by which <see cref="Withdraw"/> cancels it.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative.</exception>
    public Guid Emit(ReadOnlyMemory<byte> effect, TimeSpan delay = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        var milliseconds = Math.Ceiling(delay.TotalMilliseconds);
        var emitted = new Effect(NewGuid(), time + TimeSpan.FromMilliseconds(milliseconds), effect);
        (_emitted ??= []).Add(emitted);
        return emitted.Id;
    }

    /// <summary>
    /// Cancels an effect of an earlier command that is not due yet. It does not affect one that is being delivered.
    /// </summary>
    /// <param name="effect">The id that <see cref="Emit"/> returned.</param>
    public void Withdraw(Guid effect) => (_withdrawn ??= []).Add(effect);

    /// <summary>What the command has emitted so far.</summary>
    public IReadOnlyList<Effect> Emitted => _emitted ?? (IReadOnlyList<Effect>)[];

    /// <summary>
    /// Undoes what the command has emitted and withdrawn. The ids stay in use, by effects that do nothing and are due at once:
    /// logs and nodes of earlier versions, which undid nothing, know the same ids.
    /// </summary>
    /// <param name="nothing">An effect that does nothing.</param>
    internal void Void(ReadOnlyMemory<byte> nothing)
    {
        _emitted = _emitted?.ConvertAll(effect => new Effect(effect.Id, time, nothing));
        _withdrawn = null;
    }

    /// <summary>Whether the command has emitted or withdrawn effects.</summary>
    internal bool HasEffects => _emitted is not null || _withdrawn is not null;

    /// <summary>The effects that the command has withdrawn.</summary>
    internal IReadOnlyList<Guid> Withdrawn => _withdrawn ?? (IReadOnlyList<Guid>)[];

    /// <summary>
    /// Publishes a change to those who watch the group, on every node. They get it after the command is committed and applied, in
    /// the order of the log, once.
    /// </summary>
    /// <param name="topic">What changed, such as a key. Watches choose topics by name or by prefix.</param>
    /// <param name="value">
    /// The new value, or a description of the change; null if the topic was deleted. Its bytes must not change.
    /// </param>
    public void Publish(string topic, ReadOnlyMemory<byte>? value) =>
        (_changes ??= new PublishedChanges()).Add(topic, value);

    /// <summary>The changes that the command has published so far, for unit tests of a state machine.</summary>
    public IReadOnlyList<Change> Published => _changes?.ToList(index) ?? [];

    /// <summary>Receives the changes; empty at first.</summary>
    internal PublishedChanges Changes
    {
        init => _changes = value;
    }

    /// <summary>The undelivered effects of earlier commands, only to be read; null outside a group.</summary>
    internal IOutbox? Outbox { get; init; }

    /// <summary>The command's entry, for a message about a command that fails.</summary>
    internal LogEntry? Entry { get; set; }

    /// <summary>The command's type or its name, for the same messages; null if the state machine does not tell it.</summary>
    internal object? CommandType { get; set; }

    /// <summary>Whether the state machine could not read the command.</summary>
    internal bool IsUnreadable { get; set; }

    /// <summary>If it has applied such a command all the same: what it has misread, as a sentence.</summary>
    internal string? Misreading { get; set; }

    /// <summary>What replicas compare in place of the result, because earlier releases return that; null for nothing.</summary>
    internal ReadOnlyMemory<byte>? Compared { get; set; }

    /// <summary>Whether replicas don't compare the result, because another program may give another one.</summary>
    internal bool MayDiffer { get; set; }

    /// <summary>
    /// Whether the entry is a decision that does not fit the state, and has changed nothing. The session table then records
    /// nothing, effects and changes are dropped, and the client sends its command again.
    /// </summary>
    internal bool IsVoid { get; set; }

    /// <summary>What the ids and random numbers derive from instead of the entry, if they must repeat in another entry.</summary>
    internal string? Seed { get; init; }

    /// <summary>The context of the same command, for another state machine.</summary>
    /// <param name="outbox">A copy of <see cref="Outbox"/>, if that one applies the command later.</param>
    internal CommandContext Again(IOutbox? outbox = null) => new(index, term, time, group) { Outbox = outbox ?? Outbox };

    private byte[] Hash(ulong number)
    {
        const int Numbers = 4 * sizeof(long);
        var name = Seed ?? group.Value ?? "";
        var source = new byte[Numbers + Encoding.UTF8.GetByteCount(name)];
        if (Seed is null)
        {
            BinaryPrimitives.WriteInt64LittleEndian(source, index.Value);
            BinaryPrimitives.WriteInt64LittleEndian(source.AsSpan(sizeof(long)), term.Value);
            BinaryPrimitives.WriteInt64LittleEndian(source.AsSpan(2 * sizeof(long)), time.Ticks);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(source.AsSpan(3 * sizeof(long)), number);
        Encoding.UTF8.GetBytes(name, source.AsSpan(Numbers));
        var hash = new byte[GuidBytes];
        XxHash128.Hash(source, hash);
        return hash;
    }
}
