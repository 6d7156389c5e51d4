using Google.Protobuf;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Typed;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Simulation.Workloads;

/// <summary>A message that a simulated client sends to a replicated actor.</summary>
public sealed class ActorCall
{
    private ActorCall(Type actor, string name, object message) => (Actor, Name, Message) = (actor, name, message);

    internal Type Actor { get; }

    internal string Name { get; }

    internal object Message { get; }

    /// <summary>The request context, as a message carries it.</summary>
    internal ByteString Request { get; private init; } = ByteString.Empty;

    /// <summary>A command for an actor.</summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <param name="name">The name of the actor.</param>
    /// <param name="command">The command.</param>
    public static ActorCall To<TActor>(string name, ICommand command)
        where TActor : ReplicatedActor => new(typeof(TActor), name, command);

    /// <summary>A call of a method of an actor's interface.</summary>
    /// <typeparam name="TActor">The interface.</typeparam>
    /// <param name="key">The actor's key, as text.</param>
    /// <param name="call">Calls one method, as in <c>counter =&gt; counter.Add(1)</c>.</param>
    public static ActorCall To<TActor>(string key, Action<TActor> call)
        where TActor : IActor =>
            new(typeof(TActor), ActorInterface.Of(typeof(TActor)).Refer(key).Name, ActorCalls.MessageOf(call));

    /// <summary>A query for an actor.</summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <typeparam name="TAnswer">The type of the answer.</typeparam>
    /// <param name="name">The name of the actor.</param>
    /// <param name="query">The query.</param>
    public static ActorCall To<TActor, TAnswer>(string name, IQuery<TAnswer> query)
        where TActor : ReplicatedActor => new(typeof(TActor), name, query);

    /// <summary>The start, a signal or the cancellation of a workflow.</summary>
    /// <typeparam name="TWorkflow">Its class.</typeparam>
    /// <param name="id">Its id.</param>
    /// <param name="call">Calls one method, as in <c>checkout =&gt; checkout.StartAsync(order)</c>.</param>
    /// <exception cref="ArgumentException">It does anything else, or the id is empty or too long.</exception>
    public static ActorCall ToWorkflow<TWorkflow>(string id, Action<IWorkflow<TWorkflow>> call)
        where TWorkflow : Workflow => ActorName.ProblemOf(id) is { } problem
        ? throw ActorName.Invalid(problem, nameof(id))
        : new(typeof(TWorkflow), id, NotedWorkflow<TWorkflow>.MessageOf(id, call));

    /// <summary>Returns the call as a program sends it. A message to a workflow contains values in that program's JSON.</summary>
    internal ActorCall For(ActorCatalog catalog) =>
        Message is Func<ActorCatalog, ICommand> write ? new(Actor, Name, write(catalog)) { Request = Request } : this;

    /// <summary>Returns the same call with one value in its request context.</summary>
    internal ActorCall With(string key, string value) => new(Actor, Name, Message)
    {
        Request = RequestValues.Empty.WithValues(RequestValues.Empty.Values.SetItem(key, value)).ToBytes(),
    };
}
