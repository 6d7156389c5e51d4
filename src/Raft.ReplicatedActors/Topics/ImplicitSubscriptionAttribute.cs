namespace Raft.ReplicatedActors.Topics;

/// <summary>
/// Makes each actor of a class the subscriber of the topic that has its name. An event creates the actor if it does not exist.
/// </summary>
/// <remarks>
/// The actor gets each event once, by the <c>IActorSubscriber</c> of the event's class, or else of its nearest base type.
/// </remarks>
/// <typeparam name="TTopic">The class or the interface of the topics.</typeparam>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class ImplicitSubscriptionAttribute<TTopic> : Attribute, IImplicitSubscription
    where TTopic : Typed.IActor
{
    /// <summary>
    /// The version of the program from which on it holds, as in <see cref="SinceAttribute"/>. With it, the subscription begins
    /// when all nodes know it.
    /// </summary>
    public int Since { get; set; }

    Type IImplicitSubscription.Topic => typeof(TTopic);
}

/// <summary>An <see cref="ImplicitSubscriptionAttribute{TTopic}"/> of any topic.</summary>
internal interface IImplicitSubscription
{
    Type Topic { get; }

    int Since { get; }
}
