using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Access.Proto;
using Operation = Raft.Host.Access.Proto.StoreCommand.OperationOneofCase;

namespace Raft.Host.Access;

/// <summary>
/// The state machine of the program: the key-value store, and the tokens and the audit trail of its API. A snapshot has those
/// before the keys.
/// </summary>
internal sealed class ProgramStore : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine, IHasCapabilities
{
    private static readonly MessageParser<AccessQuery> QueryParser = AccessQuery.Parser.WithDiscardUnknownFields(true);

    private readonly KeyValueStore _keys = new();
    private AccessState _access = new();

    public long StateBytes => _keys.StateBytes;

    public Capabilities Capabilities => OfKeys with
    {
        Versions = OfKeys.Versions! with { WishOf = WishOf },
        ReadLimits = _ => [new(LimitNames.Tokens, _access.TokenCount, AccessState.MaxTokens)],
    };

    private Capabilities OfKeys => ((IHasCapabilities)_keys).Capabilities;

    /// <summary>Describes a command for people who read the log; never throws.</summary>
    public static string Describe(ReadOnlyMemory<byte> command) => Parse(command).OperationCase switch
    {
        Operation.CreateToken => "create a token",
        Operation.RevokeToken => "revoke a token",
        Operation.Audit => "audit record",
        _ => KeyValueDescription.Of(command),
    };

    /// <summary>An administrator must be able to revoke a token, and to be recorded, also above the quota.</summary>
    public bool NeedsSpace(ReadOnlyMemory<byte> command) => Parse(command).OperationCase switch
    {
        Operation.Put => true,
        Operation.None => _keys.NeedsSpace(command),
        _ => false,
    };

    /// <summary>Earlier releases would reject a token with long prefixes, and their state would differ.</summary>
    private static VersionWish WishOf(ReadOnlySpan<byte> command) =>
        StoreVersions.FirstField(command) == StoreCommand.CreateTokenFieldNumber
        && Parse(command.ToArray()).CreateToken is { Prefixes.Count: > 0 }
            ? new VersionWish(StoreVersions.Coordinates, "Tokens with prefixes")
            : StoreVersions.WishOf(command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var parsed = Parse(command);
        return parsed.OperationCase switch
        {
            Operation.Put when parsed.Version == 0 => _keys.Put(context, parsed.Put),
            Operation.CreateToken => KeyValueStore.Result(CreateToken(parsed), 0),
            Operation.RevokeToken => KeyValueStore.Result(_access.Revoke(parsed.RevokeToken), 0),
            Operation.Audit => KeyValueStore.Result(_access.Record(parsed.Audit, context.Index.Value), 0),
            _ => _keys.Apply(context, command),
        };
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        !KeyValueStore.TryParse(QueryParser, query, out var parsed) ? _keys.Query(query) : parsed.QueryCase switch
        {
            AccessQuery.QueryOneofCase.Tokens => _access.Tokens.ToByteArray(),
            AccessQuery.QueryOneofCase.Audit => _access.Read(parsed.Audit).ToByteArray(),
            _ => _keys.Query(query),
        };

    public IStateCapture Capture() => _access.CaptureBefore(_keys.Capture());

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) _access = new AccessState();
        var rest = snapshot;
        while (!StoreSnapshot.BeginsWithFence(rest) && SnapshotRecords.TryRead(AccessItem.Parser, ref rest, out var item)
            && item is { Token: not null } or { Audit: not null })
        {
            _access.Restore(item);
            snapshot = rest;
        }

        _keys.RestoreNext(ref snapshot, isFirst, isLast);
    }

    private WriteOutcome CreateToken(StoreCommand command)
    {
        _keys.Raise(command.Version);
        return _access.Create(command.CreateToken, isUpgraded: _keys.Version >= StoreVersions.Coordinates);
    }

    private static StoreCommand Parse(ReadOnlyMemory<byte> command) =>
        KeyValueStore.TryParse(StoreCommand.Parser, command, out var parsed) ? parsed : new StoreCommand();
}
