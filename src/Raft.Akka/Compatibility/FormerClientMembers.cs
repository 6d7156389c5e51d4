using Raft.Actors.Clients;
using Raft.Actors.Compatibility;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;

/// <summary>Former methods and parameter names of the clients. Without a namespace, they need no using directive.</summary>
public static class FormerClientMembers
{
    private const string Token = "Use the parameter name cancellationToken.";

    [Obsolete("Use QueryAsync, and Answer in place of Result.", DiagnosticId = Former.Warning)]
    public static async Task<QueryAnswered> AskAsync(
        this RaftClient client,
        ReadOnlyMemory<byte> question,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellation = default)
    {
        var answered = await client.QueryAsync(question, consistency, cancellation).ConfigureAwait(false);
        return new QueryAnswered(RequestId: 0, answered.AppliedIndex, answered.Answer);
    }

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static async Task<CommandApplied> ProposeAsync(
        this RaftClient client, ReadOnlyMemory<byte> command, CancellationToken cancellation) =>
        await client.ProposeAsync(command, cancellation).ConfigureAwait(false);

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static async Task<CommandApplied> ProposeAsync(
        this RaftClient client, ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellation) =>
        await client.ProposeAsync(command, key, cancellation).ConfigureAwait(false);

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static Task<KeyValueWrite> PutAsync(
        this KeyValueClient client,
        string key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellation = default) => client.PutAsync(key, value, condition, idempotencyKey, cancellation);

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static Task<KeyValueWrite> DeleteAsync(
        this KeyValueClient client,
        string key,
        WriteCondition condition,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellation = default) => client.DeleteAsync(key, condition, idempotencyKey, cancellation);

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static Task<KeyValueRead> GetAsync(
        this KeyValueClient client,
        string key,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellation = default) => client.GetAsync(key, consistency, cancellation);

    [Obsolete(Token, DiagnosticId = Former.Warning)]
    public static Task<KeyPage> ListAsync(
        this KeyValueClient client,
        string prefix,
        int limit,
        string after = "",
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellation = default) => client.ListAsync(prefix, limit, after, consistency, cancellation);
}
