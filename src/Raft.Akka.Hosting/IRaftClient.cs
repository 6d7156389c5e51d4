using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.States;

namespace Raft.Hosting;

/// <summary>The client of a state machine from <see cref="RaftBuilder.AddStateMachine"/>. Thread-safe.</summary>
/// <example>
/// <code>app.MapPost("/{seat}", (IRaftClient&lt;Tickets&gt; tickets, string seat) =&gt; tickets.ProposeAsync(seat));</code>
/// </example>
/// <typeparam name="TMachine">The state machine, from whose base class the methods get their types.</typeparam>
public interface IRaftClient<out TMachine>
{
    /// <summary>The client of its group, which sends bytes.</summary>
    IRaftClient Group { get; }

    /// <summary>Writes and reads the values as the state machine does.</summary>
    IRaftCodec Codec { get; }
}

/// <summary>The commands and queries of an <see cref="IRaftClient{TMachine}"/>.</summary>
public static class StateMachineCalls
{
    private static readonly StateCodec WithoutNulls = StateCodec.Of(
        new JsonRaftCodec(new JsonSerializerOptions(JsonSerializerOptions.Default) { RespectNullableAnnotations = true }));

    /// <summary>Has a command applied once, and returns its result when a majority has it on disk.</summary>
    /// <typeparam name="TCommand">The type of the commands.</typeparam>
    /// <typeparam name="TResult">The type of their results.</typeparam>
    /// <typeparam name="TQuery">The type of the queries.</typeparam>
    /// <typeparam name="TAnswer">The type of their answers.</typeparam>
    /// <param name="client">The client.</param>
    /// <param name="command">The command.</param>
    /// <param name="key">Identifies the command if the caller sends it again; null if it does not.</param>
    /// <param name="cancellationToken">Stops waiting, not the command.</param>
    /// <exception cref="RaftClientException">The type says whether the command was applied.</exception>
    /// <exception cref="FormatException">The command was applied, but its result would arrive altered.</exception>
    public static async Task<TResult> ProposeAsync<TCommand, TResult, TQuery, TAnswer>(
        this IRaftClient<RaftStateMachine<TCommand, TResult, TQuery, TAnswer>> client,
        TCommand command,
        IdempotencyKey? key = null,
        CancellationToken cancellationToken = default)
    {
        var group = client.Group;
        var bytes = client.Codec is StateJson
            ? WriteWithoutNulls(command)
            : new RaftClient<TCommand, TResult, TQuery, TAnswer>(group, client.Codec).Write(command);
        var applied = await (key is { } once
            ? group.ProposeAsync(bytes, once, cancellationToken)
            : group.ProposeAsync(bytes, cancellationToken)).ConfigureAwait(false);
        try
        {
            return new ExactCodec(client.Codec).Read<TResult>(applied.Result, ReadAs.Extensible);
        }
        catch (FormatException) when (applied.Result.IsEmpty)
        {
            throw new RequestRefusedException(
                $"The leader can't read this {typeof(TCommand).Name}: it is null, or of a newer build.");
        }
    }

    /// <summary>Asks a query.</summary>
    /// <inheritdoc cref="ProposeAsync" path="/typeparam"/>
    /// <param name="client">The client.</param>
    /// <param name="query">The query.</param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">No node answered.</exception>
    public static async Task<TAnswer> QueryAsync<TCommand, TResult, TQuery, TAnswer>(
        this IRaftClient<RaftStateMachine<TCommand, TResult, TQuery, TAnswer>> client,
        TQuery query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        var typed = new RaftClient<TCommand, TResult, TQuery, TAnswer>(client.Group, client.Codec);
        return (await typed.QueryAsync(query, consistency, cancellationToken).ConfigureAwait(false)).Answer;
    }

    /// <summary>
    /// A null that <c>Apply</c> does not expect would stop every node. Only the sender checks, because what is in the log must
    /// stay readable. A state machine with another codec has its own rules.
    /// </summary>
    private static ReadOnlyMemory<byte> WriteWithoutNulls<TCommand>(TCommand command)
    {
        try
        {
            return WithoutNulls.Write(command);
        }
        catch (ActorDefinitionException e)
        {
            throw new RequestRefusedException($"This {typeof(TCommand).Name} can't be sent: {e.Message}");
        }
    }
}

/// <summary>Takes the codec from an object of the state machine, so that nobody names it twice.</summary>
internal sealed class MachineClient<TMachine>(IServiceProvider services, string group) : IRaftClient<TMachine>
{
    public IRaftClient Group { get; } = services.GetRequiredKeyedService<IRaftClient>(group);

    public IRaftCodec Codec => field ??= ActivatorUtilities.CreateInstance<TMachine>(services) is IHasCodec typed
        ? typed.Codec
        : throw new NotSupportedException($"{typeof(TMachine).Name} takes bytes, so it has no codec: use the client's Group.");
}
