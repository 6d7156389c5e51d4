using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Clients;

/// <summary>
/// Sends typed commands and queries to the group of a <see cref="RaftStateMachine{TCommand,TResult,TQuery,TAnswer}"/>. The
/// methods throw what those of <see cref="IRaftClient"/> throw, and <see cref="FormatException"/> if the request was carried out,
/// but its result would be misread. Thread-safe.
/// </summary>
/// <typeparam name="TCommand">The type of all commands.</typeparam>
/// <typeparam name="TResult">The type of their results.</typeparam>
/// <typeparam name="TQuery">The type of all queries.</typeparam>
/// <typeparam name="TAnswer">The type of their answers.</typeparam>
/// <param name="client">Sends the bytes. The caller disposes of it.</param>
/// <param name="codec">Writes and reads the values, as the state machine's codec does.</param>
public sealed class RaftClient<TCommand, TResult, TQuery, TAnswer>(IRaftClient client, IRaftCodec codec)
{
    private readonly ExactCodec _exact = new(codec);

    /// <inheritdoc cref="IRaftClient.ProposeAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    public async Task<Applied<TResult>> ProposeAsync(TCommand command, CancellationToken cancellationToken = default) =>
        Typed(await client.ProposeAsync(Write(command), cancellationToken).ConfigureAwait(false));

    /// <inheritdoc cref="IRaftClient.ProposeAsync(ReadOnlyMemory{byte}, IdempotencyKey, CancellationToken)"/>
    public async Task<Applied<TResult>> ProposeAsync(
        TCommand command, IdempotencyKey key, CancellationToken cancellationToken = default) =>
        Typed(await client.ProposeAsync(Write(command), key, cancellationToken).ConfigureAwait(false));

    /// <summary>Appends a command with its key if it has one, such as the optional key of an HTTP request.</summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Makes all commands with the same key one command; null for a command of its own.</param>
    /// <param name="cancellationToken">Stops waiting, not the command: its outcome is then unknown.</param>
    public Task<Applied<TResult>> ProposeAsync(
        TCommand command, IdempotencyKey? key, CancellationToken cancellationToken = default) =>
        key is { } given ? ProposeAsync(command, given, cancellationToken) : ProposeAsync(command, cancellationToken);

    /// <inheritdoc cref="IRaftClient.QueryAsync"/>
    public async Task<Answered<TAnswer>> QueryAsync(
        TQuery query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        var answered = await client.QueryAsync(Write(query), consistency, cancellationToken).ConfigureAwait(false);
        return new Answered<TAnswer>(answered.AppliedIndex, Read<TAnswer>(answered.Answer));
    }

    /// <exception cref="RequestRefusedException">JSON would alter the request.</exception>
    internal ReadOnlyMemory<byte> Write<T>(T request)
    {
        var written = _exact.WriteChecked(request, out var loss);
        return loss is null ? written : throw new RequestRefusedException($"This {typeof(T).Name} can't be sent: {loss}");
    }

    private Applied<TResult> Typed(Applied<ReadOnlyMemory<byte>> applied) =>
        new(applied.Index, applied.Term, Read<TResult>(applied.Result));

    private T Read<T>(ReadOnlyMemory<byte> result) => _exact.Read<T>(result, ReadAs.Extensible);
}
