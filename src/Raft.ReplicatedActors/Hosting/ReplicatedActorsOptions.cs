using System.Reflection;
using System.Text.Json;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Projections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;
using Raft.ReplicatedActors.Workers;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The actors of a service, and how they are replicated. All processes need the same options.</summary>
public sealed class ReplicatedActorsOptions
{
    private readonly List<ActorKind> _kinds = [];
    private readonly List<Migration> _migrations = [];
    private readonly List<NamedProjection> _projections = [];
    private readonly Dictionary<string, EffectReceiver> _receivers = new(StringComparer.Ordinal);
    private int? _groups;

    /// <summary>
    /// The number of Raft groups with which the service begins, from 1 to 256. Each has its own leader and log. The number can't
    /// change later, because it determines where an actor's state begins; with placement, groups are added to these
    /// (<see cref="MaxGroups"/>). If it is not set, a new service has one group, and one that an earlier release began keeps its
    /// four. The property then reads 4, the most that the service can have begun with.
    /// </summary>
    public int Groups
    {
        get => _groups ?? GroupCount.FormerDefault;
        set => _groups = value;
    }

    /// <summary>
    /// With placement, a service adds groups up to this number, from 1 to 1,024, as its processes, its size or its load need
    /// them, and moves actors into them. If it equals <see cref="Groups"/>, the service has exactly that many until
    /// <see cref="ActorSlots.SplitAsync"/> adds more. A lower number removes none. Default 256.
    /// </summary>
    public int MaxGroups { get; set; } = 256;

    /// <summary>
    /// With placement, a service adds a group when its groups exceed this size on average, because a replica moves as a whole.
    /// It does not if <c>raft.max-state-bytes</c> is set, which each further group would multiply. Default 4 GiB; 0 for never.
    /// </summary>
    public long SplitAtBytes { get; set; } = 4L << 30;

    /// <summary>
    /// With placement, a further process gets a group once it has stayed this long, because groups never merge and a machine that
    /// replaces another must add none. A service that has no actors yet does not wait. Default 30 minutes.
    /// </summary>
    public TimeSpan SplitAfter { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>
    /// The version of the program's actors. Increase it for a command that must wait until all nodes know it (<c>[Since]</c>),
    /// and call <see cref="IActorClient.RaiseVersionAsync"/> when all nodes run the new program. Default 1.
    /// </summary>
    public int Version { get; set; } = 1;

    /// <summary>
    /// Maximum number of idle actors per group that are kept as objects; the others exist as bytes. Default 1,000.
    /// </summary>
    public int MaxActiveActors { get; set; } = 1000;

    /// <summary>
    /// How long a handler may take, from 1 millisecond to 10 minutes. Then its message fails, its token is cancelled, and the
    /// actor goes on with a new object. Default 30 seconds.
    /// </summary>
    public TimeSpan HandlerTimeout { get; set; } = ActorHost.DefaultHandlerTimeout;

    /// <summary>
    /// For how long after the start of the process its first calls wait for the other nodes, instead of failing after
    /// <c>raft.client.request-timeout</c>. Default zero; with <c>UseRaft</c>, one minute.
    /// </summary>
    public TimeSpan StartTimeout { get; set; }

    /// <summary>
    /// Maximum number of threads that run handlers in this process. A handler needs one while it computes or blocks, not while it
    /// awaits. When all are taken, calls fail, and messages between actors and reminders wait. Default 1,000.
    /// </summary>
    public int MaxHandlerThreads { get; set; } = WorkerRunner.DefaultMaxThreads;

    /// <summary>
    /// The number of newest commands per group that each process remembers for <see cref="ActorInspector"/>: who sent them, and
    /// what the actors answered. One takes 64 bytes, and their errors up to 256 KiB in all. Default 10,000; 0 for none.
    /// </summary>
    public int RecentCommands { get; set; } = 10_000;

    /// <summary>
    /// Maximum size of one actor's state in bytes. A command that makes it grow beyond this fails. Default and maximum 64 MiB.
    /// The limit of a whole group is <c>raft.max-state-bytes</c>.
    /// </summary>
    public int MaxStateBytes { get; set; } = Changes.MaxBytes;

    /// <summary>The number of newest events that each actor keeps for subscribers. Default 10,000.</summary>
    public int KeptEvents { get; set; } = EventLimits.Default.Count;

    /// <summary>
    /// Maximum size of the events that each actor keeps, from 1 KiB to 64 MiB; each counts 128 bytes more. Default 4 MiB.
    /// </summary>
    public int KeptEventBytes { get; set; } = EventLimits.Default.Bytes;

    /// <summary>How long an actor keeps an event, in log time, also after the actor is deleted. Default one day.</summary>
    public TimeSpan KeepEventsFor { get; set; } = EventLimits.Default.Age;

    /// <summary>
    /// How long a workflow stays after its end, with its history and result, from 1 minute to 10 years. After that, its id starts
    /// a new one. Default 7 days.
    /// </summary>
    public TimeSpan KeepWorkflowsFor { get; set; } = new WorkflowSettings().KeepFor;

    /// <summary>
    /// Whether spans and the scopes of handlers' log lines have the actor's name, and a failed span the text of its error, which
    /// may contain names. Default false, because names may be personal data.
    /// </summary>
    public bool NamesInTelemetry { get; set; }

    /// <summary>
    /// Writes messages, results and states. It can't change later, unless the new one reads what the old one wrote. Default:
    /// JSON.
    /// </summary>
    public IRaftCodec Codec { get; set; } = new JsonRaftCodec(JsonSerializerOptions.Default);

    /// <summary>
    /// Sets the options of the Raft groups, such as this node's id and the members. It is called once for each group.
    /// </summary>
    public Action<RaftOptions> Raft { get; set; } = _ => { };

    /// <summary>
    /// Adds a class of actors. The parameters of its constructor are services, from a scope that lasts as long as the object.
    /// </summary>
    /// <typeparam name="TActor">The class.</typeparam>
    /// <exception cref="ActorDefinitionException">The class can't be used; the message says why.</exception>
    public ReplicatedActorsOptions Add<TActor>()
        where TActor : ReplicatedActor
    {
        KindNames.Add(_kinds, ActorKind.Of(typeof(TActor)));
        return this;
    }

    /// <summary>
    /// Adds a class of actors under a name of your choice, where <see cref="StoredNameAttribute"/> can't: for one instantiation
    /// of a generic class, or a class of another library. The name can't change once the class has actors.
    /// </summary>
    /// <typeparam name="TActor">The class.</typeparam>
    /// <param name="storedName">The name: 1 to 200 characters, without '/'.</param>
    /// <exception cref="ActorDefinitionException">The class or the name can't be used; the message says why.</exception>
    public ReplicatedActorsOptions Add<TActor>(string storedName)
        where TActor : ReplicatedActor
    {
        var kind = ActorKind.Of(typeof(TActor));
        kind.GivenName = KindNames.Checked(storedName);
        KindNames.Add(_kinds, kind);
        return this;
    }

    /// <summary>Adds a class of workflows. The parameters of its constructor are services, for its steps.</summary>
    /// <typeparam name="TWorkflow">The class.</typeparam>
    /// <exception cref="ActorDefinitionException">The class can't be used; the message says why.</exception>
    public ReplicatedActorsOptions AddWorkflow<TWorkflow>()
        where TWorkflow : Workflow
    {
        KindNames.Add(_kinds, ActorKind.Of(typeof(TWorkflow)));
        return this;
    }

    /// <summary>Adds a class of stateless workers. The parameters of its constructor are services.</summary>
    /// <typeparam name="TWorker">The class.</typeparam>
    /// <exception cref="ActorDefinitionException">The class can't be used; the message says why.</exception>
    public ReplicatedActorsOptions AddWorker<TWorker>()
        where TWorker : StatelessWorker
    {
        Workers = Workers.With(typeof(TWorker));
        return this;
    }

    /// <summary>
    /// Adds the public and internal classes of actors, workers and workflows in an assembly and in those that it references,
    /// unless they are generic or were added before. A later <c>Add</c> replaces one of them.
    /// </summary>
    /// <param name="assembly">An assembly that was compiled with the package's source generator.</param>
    /// <exception cref="ActorDefinitionException">A class can't be used; the message says why.</exception>
    public ReplicatedActorsOptions AddFrom(Assembly assembly)
    {
        Workers = Workers.WithThoseIn(assembly);
        var actors = DeclaredActors.In(assembly).Where(type => !type.IsAssignableTo(typeof(StatelessWorker)));
        foreach (var actor in actors.Where(actor => !_kinds.Exists(kind => kind.Actor == actor)))
        {
            var kind = ActorKind.Of(actor);
            KindNames.Add(_kinds, kind);
            kind.IsDiscovered = true;
        }

        return this;
    }

    /// <summary>
    /// Keeps actors with the same key in one group, whatever their classes, so that a <see cref="TransactionAttribute"/> can span
    /// them. This can't be added, changed or removed once the class has actors: such a process does not start.
    /// </summary>
    /// <example><code>actors.Add&lt;Account&gt;().PlaceBy&lt;Account&gt;(name =&gt; name.Split('/')[0]);</code></example>
    /// <typeparam name="TActor">A class that was added.</typeparam>
    /// <param name="key">
    /// Returns the key of an actor's name, such as its tenant. It must depend on nothing else. If it throws, or returns null or
    /// an empty string, calls to that name are refused.
    /// </param>
    /// <exception cref="ActorDefinitionException">The class was not added, or has an affinity key.</exception>
    public ReplicatedActorsOptions PlaceBy<TActor>(Func<string, string> key)
        where TActor : ReplicatedActor
    {
        ArgumentNullException.ThrowIfNull(key);
        var (kind, name) = (AddedBefore(nameof(PlaceBy), typeof(TActor)), typeof(TActor).Name);
        kind.AffinityKey = kind.AffinityKey is null ? key : throw new ActorDefinitionException($"{name} is placed twice.");
        return this;
    }

    /// <summary>
    /// Says how often the actors of a class try a message of another actor, or a reminder, whose handler fails. A message that
    /// this build can't handle or read waits for another build, whatever the policy.
    /// </summary>
    /// <typeparam name="TActor">A class that was added.</typeparam>
    /// <param name="policy">The policy. A class without one has <c>new RetryPolicy()</c>.</param>
    /// <exception cref="ActorDefinitionException">The class was not added, or a value of the policy is out of range.</exception>
    public ReplicatedActorsOptions Retry<TActor>(RetryPolicy policy)
        where TActor : ReplicatedActor
    {
        ArgumentNullException.ThrowIfNull(policy);
        AddedBefore(nameof(Retry), typeof(TActor)).Retry = policy.Checked();
        return this;
    }

    /// <summary>
    /// Says how a stored state becomes one of the next version. It runs when an actor is next used, and that actor's next command
    /// stores the result. Keep the old type and the migration as long as an idle actor or a backup may have the old version.
    /// </summary>
    /// <example>
    /// <code>
    /// public sealed record ContactV1(string Phone = "");
    ///
    /// [StateVersion(2)]
    /// public sealed record Contact(string[] Phones)
    /// {
    ///     public Contact() : this([]) { }
    /// }
    /// </code>
    /// <code>actors.Migrate((ContactV1 old) =&gt; new Contact([old.Phone]), back: now =&gt; new ContactV1(now.Phones[0]));</code>
    /// </example>
    /// <typeparam name="TOld">The type as it was, under any name.</typeparam>
    /// <typeparam name="TNew">The type of the state, or the old type of a later migration.</typeparam>
    /// <param name="forward">Returns the new state. It runs for each query until a command stores it, so keep it pure.</param>
    /// <param name="back">
    /// Returns the old state. With it, a state is stored in the old version whenever <paramref name="forward"/> gives it back
    /// exactly, so that the previous build can use the actor in a rolling deployment and after a rollback. Without it, that build
    /// leaves a migrated actor alone.
    /// </param>
    /// <exception cref="ActorDefinitionException">The version does not increase, or the new type has a migration.</exception>
    public ReplicatedActorsOptions Migrate<TOld, TNew>(Func<TOld, TNew> forward, Func<TNew, TOld>? back = null)
        where TOld : notnull
        where TNew : class
    {
        ArgumentNullException.ThrowIfNull(forward);
        var (from, to) = (typeof(TOld), typeof(TNew));
        if (StateVersionAttribute.Of(from) is var version && StateVersionAttribute.Of(to) <= version)
            throw new ActorDefinitionException(
                $"{to.Name} needs a higher version than {from.Name}: give it [StateVersion({version + 1})].");
        if (_migrations.Find(other => other.To == to) is { } taken)
            throw new ActorDefinitionException(
                $"{to.Name} has a migration from {taken.From.Name} already: migrate each version to the next one.");
        _migrations.Add(new Migration<TOld, TNew>(forward, back));
        return this;
    }

    /// <summary>
    /// Says what to do with the effects of a type that actors emit. The leader does it after the command is committed, and at
    /// least once: again if it throws, or if the leader changes meanwhile.
    /// </summary>
    /// <typeparam name="TEffect">The type of the effects.</typeparam>
    /// <param name="deliver">Delivers an effect. The id is the same each time.</param>
    /// <exception cref="ActorDefinitionException">The type already has a receiver.</exception>
    public ReplicatedActorsOptions Deliver<TEffect>(Func<TEffect, Guid, CancellationToken, Task> deliver) =>
        Deliver<TEffect>(_ => deliver);

    /// <inheritdoc cref="Deliver{TEffect}(Func{TEffect, Guid, CancellationToken, Task})" path="/*[not(self::param)]"/>
    /// <param name="deliver">Returns the method that delivers an effect; called with the application's services.</param>
    public ReplicatedActorsOptions Deliver<TEffect>(
        Func<IServiceProvider, Func<TEffect, Guid, CancellationToken, Task>> deliver)
    {
        var name = StoredName.Of(typeof(TEffect));
        return _receivers.TryAdd(name.Full, EffectReceiver.Of(deliver))
            ? this
            : throw new ActorDefinitionException($"The effect {name.Local} has two receivers: remove one of them.");
    }

    /// <summary>Keeps a copy of the states of a class somewhere else, beginning with the actors that exist.</summary>
    /// <typeparam name="TActor">A class that was added.</typeparam>
    /// <typeparam name="TState">The type of its state.</typeparam>
    /// <param name="name">Names its position, with 1 to 100 characters. Under a new name it gets all actors again.</param>
    /// <param name="create">Returns the projection for one call, from services whose scope ends with that call.</param>
    /// <exception cref="ActorDefinitionException">The class was not added, or the name can't be used.</exception>
    public ReplicatedActorsOptions Project<TActor, TState>(string name, Func<IServiceProvider, IProjection<TState>> create)
        where TActor : ReplicatedActor<TState>
    {
        ArgumentNullException.ThrowIfNull(create);
        if (name is not { Length: > 0 and <= 100 } || _projections.Exists(other => other.Name == name))
            throw new ActorDefinitionException($"The projection '{name}' needs a name of its own, with 1 to 100 characters.");
        if (_projections.Count == ProjectionPositions.MaxCount / 2)
            throw new ActorDefinitionException($"A service can have {_projections.Count} projections.");
        AddedBefore(nameof(Project), typeof(TActor)).Projections.Add(name);
        _projections.Add(NamedProjection.Of(name, typeof(TActor), create));
        return this;
    }

    /// <summary>Returns what a process needs to run the actors of a catalog with these options.</summary>
    internal NamedActors ToActors(string name, ActorCatalog catalog) => new(name, catalog, Receivers)
    {
        MaxGroups = MaxGroups,
        SplitAtBytes = SplitAtBytes,
        SplitAfter = SplitAfter,
        StartTimeout = StartTimeout,
        HandlerTimeout = HandlerTimeout,
        MaxActiveActors = MaxActiveActors,
        RecentCommands = RecentCommands,
        Projections = Projections,
        Workflows = new WorkflowSettings { Build = WorkflowClass.BuildOf(_kinds), KeepFor = KeepWorkflowsFor },
    };

    /// <inheritdoc cref="ActorCatalog.HotReload"/>
    internal HotReload? HotReload { get; set; } = HotReload.OfProcess;

    internal WorkerKinds Workers { get; set; } = WorkerKinds.None;

    /// <summary>Whether they are a client's, which adds no actors but may run the code that gives a node their options.</summary>
    internal bool IsOfClient { get; set; }

    internal bool HasActors => _kinds.Count > 0 || Workers.All.Count > 0;

    internal IReadOnlyList<NamedProjection> Projections => _projections;

    internal IReadOnlyDictionary<string, EffectReceiver> Receivers => _receivers;

    /// <summary>Whether the program leaves the number of groups to the data.</summary>
    internal bool IsGroupsUnset => _groups is null && MaxGroups != Groups;

    /// <param name="learnsGroups">Whether the catalog is that of a process, and has yet to learn the number of groups.</param>
    /// <exception cref="ActorDefinitionException">
    /// An option is wrong, or values of a type would not be read as they were written.
    /// </exception>
    internal ActorCatalog ToCatalog(bool learnsGroups = false)
    {
        var declared = _kinds.SelectMany(kind => kind.Actor.GetInterfaces().Where(ActorInterface.Is).Prepend(kind.Actor));
        Assembly[] assemblies = [.. declared.Select(type => type.Assembly).Where(one => one != GetType().Assembly).Distinct()];
        if (_kinds.Exists(kind => kind.IsSubscriber || kind.TopicEvents is not null))
            _kinds.ForEach(kind => kind.TakeSubscribers(assemblies));
        var types = _kinds.SelectMany(kind => kind.StoredTypes).Concat(_receivers.Values.Select(r => r.Effect))
            .Concat(_kinds.Where(kind => kind.IsWorkflow).SelectMany(kind => WorkflowClass.Of(kind.Actor).StoredTypes));
        types = types.Concat(Workers.All.SelectMany(kind => kind.Types));
        Workers.MarkCallers(_kinds);
        if (Codec is not JsonRaftCodec && _kinds.Find(kind => kind.IsWorkflow) is { } workflow)
            throw new ActorDefinitionException($"{workflow.Name} is a workflow, whose history needs the JSON codec.");
        if (Codec is not JsonRaftCodec && _kinds.Find(kind => kind.TopicEvents is not null) is { } topic)
            throw new ActorDefinitionException($"{topic.Name} is a topic, whose subscriptions need the JSON codec.");
        foreach (var type in _kinds.Select(kind => kind.Actor).Concat(types)) HotReload?.Watch(type);
        if (Codec is JsonRaftCodec json) StoredJson.Require(json, types.Concat(_migrations.Select(one => one.From)));
        var states = _kinds.Select(kind => kind.Factory.StateType).Concat(_migrations.Select(one => one.From)).ToHashSet();
        if (_migrations.Find(one => !states.Contains(one.To)) is { } stray)
            throw new ActorDefinitionException(
                $"The migration from {stray.From.Name} leads to {stray.To.Name}, which is not the state of an added actor.");
        var catalog = NewCatalog(learnsGroups);
        ImplicitSubscribers.Connect(catalog);

        // A wrong [StateVersion] must stop the start, not each call.
        foreach (var shape in catalog.Shapes.OfActors()) catalog.Shapes.Learn(shape);
        foreach (var kind in _kinds) catalog.Shapes.IndexesOf(kind);
        if (HotReload is { } edits) _kinds.ForEach(kind => DependedCode.Watch(edits, kind, catalog.Shapes));

        // The report at the start must know the types of effects before the first one is delivered.
        foreach (var receiver in _receivers.Values) catalog.Shapes.Of(ShapeRole.Effect, "", receiver.Effect);
        return catalog;
    }

    /// <summary>A later <c>Add</c> must not replace a kind that has options of its own.</summary>
    private ActorKind AddedBefore(string method, Type actor)
    {
        var kind = _kinds.Find(kind => kind.Actor == actor) ?? (IsOfClient ? ActorKind.Of(actor) : null)
            ?? throw new ActorDefinitionException($"Call Add<{actor.Name}>() before {method}<{actor.Name}>(…).");
        kind.IsDiscovered = false;
        return kind;
    }

    private ActorCatalog NewCatalog(bool learnsGroups) =>
        !HasActors ? throw new ActorDefinitionException("There are no actors: call Add<TActor>() in WithReplicatedActors.")
        : Groups is < 1 or > 256 ? throw new ActorDefinitionException($"Groups is {Groups}; use 1 to 256.")
        : MaxGroups is < 1 or > ActorSlots.MaxGroups
            ? throw new ActorDefinitionException($"MaxGroups is {MaxGroups}; use 1 to {ActorSlots.MaxGroups}.")
        : SplitAfter < TimeSpan.Zero ? throw new ActorDefinitionException($"SplitAfter is {SplitAfter}; use 0 or more.")
        : SplitAtBytes < 0 ? throw new ActorDefinitionException($"SplitAtBytes is {SplitAtBytes}; use 0 or more.")
        : Version < 1 ? throw new ActorDefinitionException($"Version is {Version}; use 1 or more.")
        : MaxActiveActors < 0 ? throw new ActorDefinitionException($"MaxActiveActors is {MaxActiveActors}; use 0 or more.")
        : RecentCommands < 0 ? throw new ActorDefinitionException($"RecentCommands is {RecentCommands}; use 0 or more.")
        : MaxHandlerThreads < 1 ? throw new ActorDefinitionException($"MaxHandlerThreads is {MaxHandlerThreads}; use 1 or more.")
        : HandlerTimeout.TotalMilliseconds is < 1 or > 600_000
            ? throw new ActorDefinitionException($"HandlerTimeout is {HandlerTimeout}; use 1 millisecond to 10 minutes.")
        : _kinds.Find(kind => kind.AffinityKey is null && kind.Handlers.Any(h => h.IsTransaction)) is { } unplaced
            ? throw new ActorDefinitionException(
                $"{unplaced.Actor.Name} has a [Transaction], so it needs an affinity key: "
                + $"call PlaceBy<{unplaced.Actor.Name}>(…).")
        : KeepWorkflowsFor.TotalMinutes < 1 || KeepWorkflowsFor.TotalDays > 3653
            ? throw new ActorDefinitionException($"KeepWorkflowsFor is {KeepWorkflowsFor}; use 1 minute to 10 years.")
        : MaxStateBytes is < 1 or > Changes.MaxBytes
            ? throw new ActorDefinitionException($"MaxStateBytes is {MaxStateBytes}; use 1 to {Changes.MaxBytes}.")
        : new ActorCatalog(_kinds, Codec, Groups, Version)
        {
            Count = new GroupCount(learnsGroups ? null : Groups),
            Events = new EventLimits(KeptEvents, KeptEventBytes, KeepEventsFor).Checked(),
            MaxStateBytes = MaxStateBytes,
            NamesInTelemetry = NamesInTelemetry,
            Migrations = [.. _migrations],
            HotReload = HotReload,
            Workers = Workers,
        };
}
