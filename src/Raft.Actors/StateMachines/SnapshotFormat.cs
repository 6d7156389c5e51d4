using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines.Proto;

namespace Raft.Actors.StateMachines;

/// <summary>
/// The format of a snapshot: the sessions and idempotency keys, so that a command that is sent again gets its first answer
/// (dissertation §6.3), the effects that are not known to be delivered, and then the state machine's bytes.
/// Earlier releases put many of them into one record. Now each has its own, which is also its row in a state store.
/// </summary>
internal static class SnapshotFormat
{
    /// <summary>Each record must have valid limits. Those of the last one count.</summary>
    private static readonly ByteString AnyLimits = UnsafeByteOperations.UnsafeWrap(SessionLimits.Default.Encode());

    /// <summary>Returns the record that comes before all rows.</summary>
    public static IMessage Opening(SessionsState head) => RecordOf(head with { HasMore = true });

    /// <summary>Returns the record after which the state machine's bytes follow.</summary>
    public static IMessage Closing(SessionsState head) => RecordOf(head with { HasMore = false, Hashes = null, Types = null });

    /// <summary>Returns the record of a state without rows.</summary>
    public static IMessage RecordOf(SessionsState head) => new Proto.Sessions
    {
        Now = ToMilliseconds(head.Now),
        Limits = UnsafeByteOperations.UnsafeWrap(head.Limits.Encode()),
        Hashes = head.Hashes is { } hashes ? ToProto(hashes) : null,
        Types_ = head.Types is { } types ? ToProto(types) : null,
        HasMore = head.HasMore,
    };

    public static IMessage RowOf(SessionState session) =>
        new Proto.Sessions { Limits = AnyLimits, HasMore = true, Sessions_ = { ToProto(session) } };

    public static IMessage RowOf(KeyState key) =>
        new Proto.Sessions { Limits = AnyLimits, HasMore = true, Keys = { ToProto(key) } };

    public static IMessage RowOf(Effect effect) =>
        new Proto.Sessions { Limits = AnyLimits, HasMore = true, Effects = { ToProto(effect) } };

    public static SessionState SessionIn(byte[] row) => FromProto(SnapshotRecords.Read(Proto.Sessions.Parser, row).Sessions_[0]);

    public static KeyState KeyIn(byte[] row) => FromProto(SnapshotRecords.Read(Proto.Sessions.Parser, row).Keys[0]);

    public static Effect EffectIn(byte[] row) => FromProto(SnapshotRecords.Read(Proto.Sessions.Parser, row).Effects[0]);

    /// <summary>Reads the next sessions; the state machine's bytes remain after the last ones.</summary>
    /// <returns>Null if the next sessions are not complete; then all bytes remain.</returns>
    /// <exception cref="FormatException">The bytes are not a snapshot.</exception>
    public static SessionsState? ReadSessions(ref ReadOnlySequence<byte> snapshot)
    {
        if (!SnapshotRecords.TryRead(Proto.Sessions.Parser, ref snapshot, out var proto)) return null;
        var limits = SessionLimits.Decode(proto.Limits.Memory)
            ?? throw new FormatException($"A snapshot has session limits of {proto.Limits.Length} bytes that are invalid.");
        return new SessionsState(
            ToTime(proto.Now), limits, [.. proto.Sessions_.Select(FromProto)], [.. proto.Keys.Select(FromProto)])
        {
            Effects = [.. proto.Effects.Select(FromProto)],
            HasMore = proto.HasMore,
            Hashes = proto.Hashes is { } hashes ? FromProto(hashes) : null,
            Types = proto.Types_ is { } types ? FromProto(types) : null,
        };
    }

    private static Proto.OpenSession ToProto(SessionState session) => new()
    {
        Id = session.Id.Value,
        UsedAt = ToMilliseconds(session.UsedAt),
        Acknowledged = session.Acknowledged,
        Replies = { session.Replies.Select(reply => new KeptReply { Sequence = reply.Key, Reply = ToProto(reply.Value) }) },
    };

    private static SessionState FromProto(Proto.OpenSession p) => new(
        new SessionId(p.Id),
        ToTime(p.UsedAt),
        p.Acknowledged,
        [.. p.Replies.Select(reply => KeyValuePair.Create(reply.Sequence, FromProto(reply.Reply)))]);

    private static UsedKey ToProto(KeyState key) => new()
    {
        Key = key.Key.Value,
        UsedAt = ToMilliseconds(key.UsedAt),
        Command = UnsafeByteOperations.UnsafeWrap(key.Command.ToBytes()),
        Reply = ToProto(key.Reply),
        IsBrief = key.IsBrief,
    };

    private static KeyState FromProto(UsedKey p) =>
        new(new IdempotencyKey(p.Key), ToTime(p.UsedAt), Digest.ReadRequired(p.Command.Span), FromProto(p.Reply))
        {
            IsBrief = p.IsBrief,
        };

    private static PendingEffect ToProto(Effect effect) => new()
    {
        Id = ByteString.CopyFrom(effect.Id.ToByteArray(bigEndian: true)),
        Due = ToMilliseconds(effect.Due),
        Payload = UnsafeByteOperations.UnsafeWrap(effect.Payload),
    };

    private static Effect FromProto(PendingEffect p) =>
        new(new Guid(p.Id.Span, bigEndian: true), ToTime(p.Due), p.Payload.Memory);

    private static FirstReply ToProto(StoredReply reply) => new()
    {
        Index = reply.First.Index.Value,
        Term = reply.First.Term.Value,
        Result = UnsafeByteOperations.UnsafeWrap(reply.First.Result),
        IsDropped = reply.IsDropped,
        IsSkipped = reply.IsSkipped,
    };

    private static StoredReply FromProto(FirstReply p) => new(
        new CommandApplied(RequestId: 0, new LogIndex(p.Index), new Term(p.Term), p.Result.Memory), p.IsDropped, p.IsSkipped);

    private static Hashes ToProto(HashesState hashes) => new()
    {
        Index = hashes.Fingerprint.Index.Value,
        Version = hashes.Fingerprint.Version,
        Origin = hashes.Fingerprint.Origin.Value,
        Results = hashes.Fingerprint.Results,
        Skips = hashes.Fingerprint.Skips,
        StateIndex = hashes.Fingerprint.Plain().StateIndex.Value,
        State = hashes.Fingerprint.Plain().State,
        RowsIndex = hashes.Fingerprint.Rows().Index,
        Rows = hashes.Fingerprint.Rows().Hash,
        TypedIndex = hashes.Fingerprint.Typed().Index,
        Typed = hashes.Fingerprint.Typed().Hash,
        Build = hashes.Fingerprint.Build,
        Skipped = { hashes.Skipped.Select(index => index.Value) },
        IsDisputed = hashes.IsDisputed,
    };

    private static HashesState FromProto(Hashes p) => new(
        new Fingerprint(
            new LogIndex(p.Index), p.Version, new LogIndex(p.Origin), p.Results, p.Skips, new LogIndex(p.StateIndex), p.State)
            .WithRows(p.RowsIndex, p.Rows).WithTyped(p.TypedIndex, p.Typed, p.Build),
        [.. p.Skipped.Select(index => new LogIndex(index))],
        p.IsDisputed);

    private static Proto.Types ToProto(TypeRecord types) => new()
    {
        CheckedTerm = types.CheckedTerm.Value,
        CommandCodes = UnsafeByteOperations.UnsafeWrap(types.CommandCodes),
        StateCodes = UnsafeByteOperations.UnsafeWrap(types.StateCodes),
    };

    private static TypeRecord FromProto(Proto.Types p) =>
        new(new Term(p.CheckedTerm), p.CommandCodes.Memory, p.StateCodes.Memory);

    private static long ToMilliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    private static TimeSpan ToTime(long milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
