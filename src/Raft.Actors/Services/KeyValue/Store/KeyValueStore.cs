using System.Buffers;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Locks;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.StateMachines.KeyValue.Transactions;
using Raft.Actors.Tables;
using Operation = Raft.Actors.StateMachines.KeyValue.Proto.Command.OperationOneofCase;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>
/// The replicated key-value store, with leases, transactions and locks: values are bytes, and keys are ordered by their UTF-16
/// code units. A key's revision is the log index of the write that set its value. Revisions are never reused, so compare-and-set
/// is safe against a key that was deleted and created again. It publishes each change with the key as the topic, and the new
/// value, or null for a deletion.
/// </summary>
public sealed class KeyValueStore : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine, IHasCapabilities
{
    /// <summary>Maximum length of a key in bytes of UTF-8.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>Maximum number of keys in one page of a range.</summary>
    public const int MaxRangeKeys = 1000;

    /// <summary>Maximum number of keys that one transaction deletes, and that are attached to one lease.</summary>
    public const int MaxDeletedKeys = 100_000;

    /// <summary>Maximum size of a page in bytes.</summary>
    internal const int MaxRangeBytes = 256 * 1024;

    /// <summary>About the encoded size of an item of a page, besides its key and its value.</summary>
    internal const int RangeKeyOverhead = 32;

    private readonly StateTables _tables = new();
    private readonly KeySpace _keys;
    private readonly LeaseTable _leases;
    private readonly LockCommands _locks;
    private StoreLeaderTasks? _leaderTasks;
    private AccessState _access = new();
    private int _version;

    /// <summary>Creates an empty store.</summary>
    public KeyValueStore()
    {
        _keys = new KeySpace(_tables);
        _leases = new LeaseTable(_tables, _keys);
        _locks = new LockCommands(_keys, _leases);
    }

    /// <summary>
    /// The characters of all keys, the bytes of all values, and 128 bytes for each key, each lease, and each key of a lease.
    /// A key with a time to live counts as one with a lease of its own.
    /// </summary>
    public long StateBytes => _keys.Bytes + _leases.Bytes;

    /// <inheritdoc/>
    Capabilities IHasCapabilities.Capabilities => new()
    {
        Stored = new(_tables, () => _access.CaptureBefore(StoreSnapshot.CaptureHead(_version), !IsOfProgram), Summarize, Resume),
        GrowthOf = GrowthOf,
        Versions = new(StoreVersions.Latest, () => _version, WishOf, StoreVersions.Mark),
        Leading = new(Lead, StoreLeaderTasks.Answers, new LeaseCounts(_leases, _keys), GrantsLease),
        Waiting = new((query, pending) => _leaderTasks!.TryBegin(ParseQuery(query), pending)) { MayWait = MayWait },
        IsForAnyReplica = query => !StoreLeaderTasks.Answers(query.Span),
        ReadLimits = _ =>
            IsOfProgram || _access.TokenCount > 0 ? [new(LimitNames.Tokens, _access.TokenCount, AccessState.MaxTokens)] : [],
    };

    /// <inheritdoc cref="VersionCapability.Current"/>
    internal int Version => _version;

    /// <summary>Whether this is the store of <c>raft</c>, which has had tokens since before the store had versions.</summary>
    internal bool IsOfProgram { get; init; }

    /// <summary>Whether <paramref name="key"/> may be used: 1 to <see cref="MaxKeyBytes"/> bytes of valid UTF-8.</summary>
    /// <param name="key">The key.</param>
    /// <param name="problem">The problem as a sentence; null if there is none.</param>
    public static bool IsValidKey(string key, out string? problem)
    {
        problem = key.Length == 0 ? "The key is empty; name one."
            : !RowKey.IsValidText(key) ? "The key is not valid Unicode."
            : Encoding.UTF8.GetByteCount(key) is var bytes && bytes > MaxKeyBytes
                ? $"The key has {bytes} bytes; at most {MaxKeyBytes} are allowed."
            : null;
        return problem is null;
    }

    /// <inheritdoc/>
    public bool NeedsSpace(ReadOnlyMemory<byte> command) =>
        Command.Parser.ParseOrNull(command.Span) is not { } parsed || parsed.OperationCase switch
        {
            Operation.Delete or Operation.RenewLease or Operation.RevokeLease or Operation.TimeRecord => false,
            Operation.Txn => TransactionRules.Puts(parsed.Txn),

            // An administrator must be able to revoke a token, and to be recorded, also above the quota.
            Operation.Access => false,
            Operation.None => AccessIn(parsed, command) is null,
            _ => true,
        };

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var parsed = Command.Parser.ParseOrNull(command.Span);
        context.IsUnreadable = parsed is null;
        if (parsed is null) return Result(WriteOutcome.Invalid, 0);
        Raise(parsed.Version);
        var result = parsed.OperationCase switch
        {
            Operation.Put => Put(context, parsed.Put),
            Operation.Delete => Delete(context, parsed.Delete),
            Operation.None or Operation.Access when AccessIn(parsed, command) is { } access =>
                Result(_access.Apply(access, context.Index.Value, isUpgraded: _version >= StoreVersions.Coordinates), 0),

            // A leader of an earlier release appends any command, and its followers must all give its result.
            _ when _version < StoreVersions.Coordinates => Result(WriteOutcome.Invalid, 0),
            Operation.ExpiringTxn when _version < StoreVersions.ExpiresKeys => Result(WriteOutcome.Invalid, 0),
            _ when KeyScope.Of(parsed.Scope) is { } scope =>
                (_leases.RefusalToUse(scope, LeasesOf(parsed)) ?? Coordinate(context, parsed, scope.Id)).ToByteArray(),
            _ => Coordinate(context, parsed, scope: 0).ToByteArray(),
        };
        _leases.EndVacated();
        return result;
    }

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are not a query of the key-value store.</exception>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var parsed = ParseQuery(query);
        return parsed.QueryCase switch
        {
            KeyQuery.QueryOneofCase.Get => Get(parsed.Get),
            KeyQuery.QueryOneofCase.Range => Range(parsed.Range),
            KeyQuery.QueryOneofCase.Txn => Read(parsed.Txn).ToByteArray(),
            KeyQuery.QueryOneofCase.Locks => _locks.List(parsed.Locks).ToByteArray(),
            KeyQuery.QueryOneofCase.Contenders => _locks.Contenders(parsed.Contenders).ToByteArray(),
            KeyQuery.QueryOneofCase.None => _access.Query(query) ?? throw new FormatException("The query is empty."),
            _ when _leaderTasks is not null && StoreLeaderTasks.Answers(query.Span) => _leaderTasks.Answer(parsed).ToByteArray(),
            _ => throw new FormatException("Leases and locks need the key-value store itself as the group's state machine."),
        };
    }

    /// <inheritdoc/>
    public IStateCapture Capture() => _access.CaptureBefore(StoreSnapshot.Capture(_version, _leases, _keys), !IsOfProgram);

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are not a snapshot of the key-value store.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst)
        {
            (_version, _access) = (0, new AccessState());
            _tables.Clear();
            Resume(Totals.None);
        }

        _access.Restore(ref snapshot, !IsOfProgram);
        StoreSnapshot.Read(ref snapshot, ref _version, _leases, _keys, IsOfProgram);
        if (isLast && !snapshot.IsEmpty)
            throw new FormatException($"The snapshot of the store ends within a key: {snapshot.Length} bytes are left.");
    }

    /// <summary>
    /// Only the overwriting of a key is weighed, so that a full store can still be changed, and shrunk that way.
    /// </summary>
    private long GrowthOf(ReadOnlyMemory<byte> command) =>
        Command.Parser.ParseOrNull(command.Span)?.Put is { } put && _keys.Find(put.Key) is { Exists: true } former
            ? put.Value.Length - former.Bytes.Length
            : command.Length + 1;

    private void Summarize(Totals totals)
    {
        _keys.Summarize(totals);
        _leases.Summarize(totals);
    }

    private void Resume(Totals totals)
    {
        _keys.Resume(totals);
        _leases.Resume(totals);
    }

    /// <summary>Returns the change of the tokens or the audit trail in a command, if every member applies it.</summary>
    private AccessCommand? AccessIn(Command parsed, ReadOnlyMemory<byte> command) =>
        parsed.HasAccess && _version >= StoreVersions.ExpiresKeys ? AccessState.Parse(parsed.Access.Memory)
        : IsOfProgram ? AccessState.Parse(command)
        : null;

    /// <summary>Earlier releases of the program would reject a token with long prefixes, and their state would differ.</summary>
    private int WishOf(ReadOnlySpan<byte> command) =>
        IsOfProgram && StoreVersions.FirstField(command) == AccessCommand.CreateTokenFieldNumber
        && AccessState.Parse(command.ToArray())?.CreateToken is { Prefixes.Count: > 0 }
            ? StoreVersions.Coordinates
            : StoreVersions.WishOf(command);

    private static bool GrantsLease(ReadOnlyMemory<byte> command) =>
        Command.Parser.ParseOrNull(command.Span) is { HasGrantLease: true };

    private StoreLeaderTasks Lead(ILeaderTerm term) => _leaderTasks = new StoreLeaderTasks(
        new LeaseKeeper(_leases, _keys, term), new LockWaits(_keys.Queues, _locks, term), onEnded: () => _leaderTasks = null);

    /// <summary>Keep-alives don't wait, so no number of waiters can cost a holder its lease.</summary>
    private static bool MayWait(ReadOnlySpan<byte> query) => StoreVersions.FirstField(query) == KeyQuery.WaitFieldNumber;

    private static KeyQuery ParseQuery(ReadOnlyMemory<byte> query) =>
        KeyQuery.Parser.ParseOrNull(query.Span) ?? throw new FormatException("The bytes are not a query of the key-value store.");

    /// <summary>Applies the mark of a command.</summary>
    private void Raise(int version)
    {
        if (version > _version) _version = Math.Min(version, StoreVersions.Latest);
    }

    private byte[] Put(CommandContext context, Put put)
    {
        if (!IsValidKey(put.Key, out _)) return Result(WriteOutcome.Invalid, 0);
        var current = _keys.Find(put.Key);
        if (put.HasExpectedRevision && put.ExpectedRevision != current.Revision)
            return Result(WriteOutcome.ConditionFailed, current.Revision);

        var counted = _version >= StoreVersions.Coordinates ? current : default;
        _keys.Replace(put.Key, current, counted.Overwritten(put.Value.Memory, context.Index.Value, lease: 0));
        if (current.Lease != 0) _leases.EndVacated();
        context.Publish(put.Key, put.Value.Memory);
        return Result(WriteOutcome.Done, context.Index.Value);
    }

    private byte[] Delete(CommandContext context, Delete delete)
    {
        var current = _keys.Find(delete.Key);
        if (delete.HasExpectedRevision && delete.ExpectedRevision != current.Revision)
            return Result(WriteOutcome.ConditionFailed, current.Revision);
        if (!current.Exists) return Result(WriteOutcome.NotFound, 0);

        _keys.Replace(delete.Key, current, next: default);
        context.Publish(delete.Key, value: null);
        return Result(WriteOutcome.Done, current.Revision);
    }

    private static IEnumerable<long> LeasesOf(Command command) => command.OperationCase switch
    {
        Operation.Txn => LeasesOf(command.Txn),
        Operation.ExpiringTxn => LeasesOf(command.ExpiringTxn),
        Operation.RenewLease => [command.RenewLease],
        Operation.RevokeLease => [command.RevokeLease],
        Operation.Lock => [command.Lock.Lease],
        Operation.Proclaim => [command.Proclaim.Lease],
        _ => [],
    };

    private static IEnumerable<long> LeasesOf(Txn txn) => txn.Then.Concat(txn.Else).Select(put => put.Lease).Distinct();

    private StoreResult Coordinate(CommandContext context, Command command, long scope) => command.OperationCase switch
    {
        Operation.Txn => new TransactionRun(_keys, _leases).Apply(context, command.Txn),
        Operation.ExpiringTxn => new TransactionRun(_keys, _leases).ApplyExpiring(context, command.ExpiringTxn),
        Operation.GrantLease => _leases.Grant(context, command.GrantLease, scope),
        Operation.RenewLease => _leases.Renew(context, command.RenewLease),
        Operation.RevokeLease => _leases.Revoke(context, command.RevokeLease),
        Operation.TimeRecord => _leases.RecordTime(context, command.TimeRecord),
        Operation.Lock => _locks.Enqueue(context, command.Lock),
        Operation.Proclaim => _locks.Proclaim(context, command.Proclaim),
        _ => new StoreResult { Outcome = StoreOutcome.Invalid },
    };

    /// <summary>A version that is not counted would pass a later comparison although the key has changed.</summary>
    private StoreResult Read(Txn txn) => _version < StoreVersions.Coordinates
        ? new StoreResult { Outcome = StoreOutcome.NeedsEntry }
        : new TransactionRun(_keys, _leases).Read(txn);

    private byte[] Get(string key)
    {
        if (_keys.Find(key) is not { Exists: true } value) return [];
        var result = new GetResult { Value = UnsafeByteOperations.UnsafeWrap(value.Bytes), Revision = value.Revision };
        if (_version >= StoreVersions.Coordinates)
            (result.CreateRevision, result.Version, result.Lease) = (value.CreateRevision, value.Version, value.VisibleLease);
        if (_leases.FindImplicit(value.Lease) is not { } own) return result.ToByteArray();
        result.TimeToLive = Lease.Milliseconds(own.TimeToLive);
        if (_leaderTasks is not null) result.Remaining = _leaderTasks.RemainingOf(own);
        return result.ToByteArray();
    }

    private byte[] Range(Proto.Range range)
    {
        var limit = Math.Clamp(range.Limit, 1, MaxRangeKeys);
        var result = new RangeResult();
        var bytes = 0;
        foreach (var (key, value) in _keys.WithPrefix(range.Prefix, range.After))
        {
            bytes += Encoding.UTF8.GetByteCount(key) + RangeKeyOverhead;
            if (result.Keys.Count == limit || bytes > MaxRangeBytes)
            {
                result.More = true;
                break;
            }

            result.Keys.Add(new KeyRevision
            {
                Key = key,
                Revision = value.Revision,
                Bytes = value.Bytes.Length,
                Lease = value.VisibleLease,
                TimeToLive = _leases.TimeToLiveOf(value),
            });
        }

        return result.ToByteArray();
    }

    internal static byte[] Result(WriteOutcome outcome, long revision) =>
        new WriteResult { Outcome = (int)outcome, Revision = revision }.ToByteArray();
}
