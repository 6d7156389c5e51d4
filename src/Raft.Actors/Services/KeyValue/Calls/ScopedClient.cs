using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Operation = Raft.Actors.StateMachines.KeyValue.Proto.Command.OperationOneofCase;
using Query = Raft.Actors.StateMachines.KeyValue.Proto.KeyQuery.QueryOneofCase;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>
/// Limits a client of the store to some keys (docs/design/security.md). It checks the keys that a request names, and refuses the
/// kinds of requests that it does not know. The keys of a lease can change until the request is executed, so the store checks
/// those. The methods also throw <see cref="OutOfScopeException"/>.
/// </summary>
/// <param name="client">The client of the group. The caller disposes of it.</param>
/// <param name="scope">The keys.</param>
internal sealed class ScopedClient(IRaftClient client, KeyScope scope) : IRaftClient
{
    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) =>
        client.ProposeAsync(Limited(Command.Parser.ParseFrom(command.Span)), cancellationToken);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken = default) =>
        client.ProposeAsync(Limited(Command.Parser.ParseFrom(command.Span)), Own(key), cancellationToken);

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        client.QueryAsync(Limited(KeyQuery.Parser.ParseFrom(query.Span)), consistency, cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public void Dispose()
    {
    }

    private byte[] Limited(Command command)
    {
        switch (command.OperationCase)
        {
            case Operation.Put: Require(command.Put.Key); break;
            case Operation.Delete: Require(command.Delete.Key); break;
            case Operation.Txn: Require(command.Txn); break;
            case Operation.ExpiringTxn: Require(command.ExpiringTxn); break;
            case Operation.Lock: RequireLock(command.Lock.Name); break;
            case Operation.Proclaim: RequireLock(command.Proclaim.Name); break;
            case Operation.GrantLease or Operation.RenewLease or Operation.RevokeLease: break;
            default: throw new OutOfScopeException("This command", scope);
        }

        // A put and a delete name no lease, and stay the commands that all releases know.
        command.Scope = command.OperationCase is Operation.Put or Operation.Delete ? null : scope.ToProto();
        return command.ToByteArray();
    }

    private byte[] Limited(KeyQuery query)
    {
        switch (query.QueryCase)
        {
            case Query.Get: Require(query.Get); break;
            case Query.Range: Require(query.Range.Prefix, "prefix"); break;
            case Query.Txn: Require(query.Txn); break;
            case Query.Locks: Require(query.Locks.Prefix, "prefix"); break;
            case Query.Contenders: RequireLock(query.Contenders); break;
            case Query.Wait: RequireLock(query.Wait.Name); break;
            case Query.KeepAlive or Query.Lease or Query.Leases: query.Scope = scope.ToProto(); break;
            default: throw new OutOfScopeException("This query", scope);
        }

        return query.ToByteArray();
    }

    /// <summary>Both branches count, so that the answer does not depend on the state.</summary>
    private void Require(Txn txn)
    {
        foreach (var compare in txn.Compares) Require(compare.Key);
        foreach (var operation in txn.Then.Concat(txn.Else))
        {
            var isPrefix = (KeyOperationKind)operation.Kind is KeyOperationKind.GetPrefix or KeyOperationKind.DeletePrefix;
            Require(operation.Key, isPrefix ? "prefix" : "key");
        }
    }

    private void Require(string text, string kind = "key")
    {
        if (!scope.Contains(text)) throw new OutOfScopeException($"The {kind} '{text}'", scope);
    }

    /// <summary>A lock shows its contenders to each other, so the scope must have the keys of all of them.</summary>
    private void RequireLock(string name)
    {
        if (!scope.Contains($"{name}/")) throw new OutOfScopeException($"The lock '{name}'", scope);
    }

    /// <summary>Otherwise a client could find out which idempotency keys others use, or take them first.</summary>
    private IdempotencyKey Own(IdempotencyKey key)
    {
        var id = scope.Id.ToString("x16", CultureInfo.InvariantCulture);
        var value = id.Length + key.Value.Length < IdempotencyKey.MaxLength
            ? $"{id}:{key}"
            : $"{id}#{Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(key.Value)))}";
        return key with { Value = value };
    }
}

/// <summary>A client that is limited to some keys has asked for more. Nothing was changed.</summary>
internal sealed class OutOfScopeException : RaftClientException
{
    /// <param name="subject">What it has asked for, as the subject of a sentence.</param>
    /// <param name="scope">Its keys.</param>
    public OutOfScopeException(string subject, KeyScope scope)
        : base($"{subject} is outside the token's {(scope.Prefixes.Count == 1 ? "prefix" : "prefixes")} "
            + $"{string.Join(", ", scope.Prefixes.Select(prefix => $"'{prefix}'"))}. Nothing was done.")
    {
    }

    /// <param name="lease">The lease that it has asked for.</param>
    public OutOfScopeException(long lease)
        : base($"Lease {lease} has keys outside the token's prefixes, or has no keys and was granted with other prefixes. "
            + "Nothing was done.")
    {
    }
}
