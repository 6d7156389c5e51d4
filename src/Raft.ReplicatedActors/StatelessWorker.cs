namespace Raft.ReplicatedActors;

/// <summary>
/// The base of a class that implements the interface of an actor, but stores nothing and runs in its caller's process. Each key
/// has a pool of objects there. An object runs one call at a time, so its fields can be a cache. The parameters of the
/// constructor are services, from a scope that lasts as long as the object.
/// </summary>
/// <remarks>
/// A worker is a part of its caller: the calls that it makes are its caller's own. So in a handler they take effect once, in a
/// transaction they join it, and in a query they can only be queries. A workflow calls a worker in a step.
/// </remarks>
public abstract class StatelessWorker
{
    private string? _name;
    private IActorClient? _actors;
    private bool _isInPool;

    /// <summary>The worker's key, as text. A unit test can set it.</summary>
    /// <exception cref="InvalidOperationException">The constructor is running, or a unit test has not set it.</exception>
    public string Name
    {
        get => _name ?? throw Lacks(nameof(Name));
        init => _name = value;
    }

    /// <summary>Gets actors and other workers, for whoever is calling. A unit test sets it to a fake.</summary>
    /// <exception cref="InvalidOperationException">No call is running, or a unit test has not set it.</exception>
    public IActorClient Actors
    {
        get
        {
            if (_isInPool) (RunningWorker.Current ?? throw HasNoCall()).RequireCaller();
            return _actors ?? throw Lacks(nameof(Actors));
        }

        init => _actors = value;
    }

    internal void Attach(string name, IActorClient actors) => (_name, _actors, _isInPool) = (name, actors, true);

    private InvalidOperationException HasNoCall() => new(
        $"{GetType().Name} has its Actors only during a call. Its object can end at any time, so keep what must not be lost in "
        + "an actor.");

    private InvalidOperationException Lacks(string member) =>
        new($"{GetType().Name} gets its {member} after its constructor: use it in a method, or set it in a unit test.");
}

/// <summary>
/// Sets how many objects of a <see cref="StatelessWorker"/> a process has at most for each key. Without it there is one for each
/// processor, and further ones where a call might otherwise wait for itself.
/// </summary>
/// <param name="count">The number, 1 or more.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class MaxWorkersAttribute(int count) : Attribute
{
    /// <summary>The number of objects.</summary>
    public int Count => count;
}
