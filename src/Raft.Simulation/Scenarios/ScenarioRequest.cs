using System.Text;
using Raft.Actors.Protocol;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Scenarios;

/// <summary>A request of a scenario, and its outcome. Each expectation first lets the cluster settle.</summary>
public sealed class ScenarioRequest
{
    private readonly SimulatedCluster _cluster;
    private readonly Operation _operation;

    internal ScenarioRequest(SimulatedCluster cluster, Operation operation) => (_cluster, _operation) = (cluster, operation);

    /// <summary>The outcome so far.</summary>
    public OperationOutcome Outcome => _operation.Outcome;

    /// <summary>The reply of the node; null before it arrives, and for a request of a real client.</summary>
    public ClientReply? Reply { get; private set; }

    internal ReadOnlyMemory<byte> Result => _operation.Result;

    /// <summary>Expects that the request was done: the command is committed and applied, or the query answered.</summary>
    /// <exception cref="ScenarioException">The request was not done.</exception>
    public void ExpectDone() => Expect(OperationOutcome.Done);

    /// <summary>Expects that the request was done, with a result that has the value or the bytes of this one.</summary>
    /// <param name="result">The expected result of the state machine; a string is its raw text, and null is null.</param>
    /// <exception cref="ScenarioException">The request was not done, or has another result.</exception>
    public void ExpectDone(object? result)
    {
        ExpectDone();
        if (!_cluster.Codec.IsResult(_operation.Request.Kind, Result, result, out var expected))
            throw _cluster.Failed(
                $"{this} is expected to give '{expected}'",
                Gave() + (result is null ? " (to accept any result, use ExpectDone())" : ""));
    }

    /// <summary>Expects that the request to a typed state machine was done with a result of this type, and returns it.</summary>
    /// <typeparam name="T">The type of the state machine's results or answers, or one that derives from it.</typeparam>
    /// <exception cref="ScenarioException">The request was not done, or its result has another type.</exception>
    public T ExpectDone<T>()
    {
        ExpectDone();
        try
        {
            var result = _operation.ResultAs<T>();
            return result is not null || typeof(T).IsValueType ? result : throw _cluster.Failed(
                $"{this} is expected to give a result of type {typeof(T).Name}",
                "it gave null (to expect that, use ExpectDone(null))");
        }
        catch (InvalidCastException e)
        {
            throw _cluster.Failed($"{this} is expected to give a result of type {typeof(T).Name}", Gave(), e);
        }
    }

    /// <summary>Expects that the request has had no effect and never will.</summary>
    /// <exception cref="ScenarioException">The request ended otherwise, is still in progress, or its query threw.</exception>
    public void ExpectUnavailable() => Expect(OperationOutcome.NotDone);

    /// <summary>Expects that the outcome is unknown: the request may or may not take effect.</summary>
    /// <exception cref="ScenarioException">The request ended otherwise, or is still in progress.</exception>
    public void ExpectUnknown() => Expect(OperationOutcome.Unknown);

    /// <summary>Expects that the request is still in progress.</summary>
    /// <exception cref="ScenarioException">The request has ended.</exception>
    public void ExpectUnderWay() => Expect(OperationOutcome.UnderWay);

    /// <summary>Expects a reply of a certain type, and returns it.</summary>
    /// <typeparam name="T">The type of the reply, such as <see cref="Overloaded"/>.</typeparam>
    /// <exception cref="ScenarioException">The reply has another type, or has not arrived.</exception>
    public T ExpectReply<T>()
        where T : ClientReply
    {
        _cluster.SettleToExpect();
        return Reply as T
            ?? throw _cluster.Failed($"{this} is expected to be answered with {typeof(T).Name}", $"the answer is {Show()}");
    }

    /// <inheritdoc/>
    public override string ToString() => $"'{_operation.Request.Text}'";

    internal void End(ClientReply reply)
    {
        Reply = reply;
        (_operation.Outcome, _operation.Result, _operation.Index) = reply switch
        {
            CommandApplied applied => (OperationOutcome.Done, applied.Result, applied.Index.Value),
            QueryAnswered answered => (OperationOutcome.Done, answered.Result, answered.AppliedIndex.Value),
            OutcomeUnknown => (OperationOutcome.Unknown, default, 0),
            _ => (OperationOutcome.NotDone, default(ReadOnlyMemory<byte>), 0L),
        };
        _cluster.OnEnded(_operation);
    }

    private void Expect(OperationOutcome expected)
    {
        _cluster.SettleToExpect();
        if (Outcome != OperationOutcome.Done && _operation.Thrown is { } thrown)
            throw _cluster.Failed($"{this} is expected to be {expected}", $"Query threw {SimulatedCluster.Show(thrown)}", thrown);
        if (Outcome != expected)
            throw _cluster.Failed($"{this} is expected to be {expected}", $"it is {Outcome}, with answer {Show()}");
    }

    private string Gave() => $"it gave '{Encoding.UTF8.GetString(Result.Span)}'";

    private string Show() => Reply?.ToString() ?? "none";
}
