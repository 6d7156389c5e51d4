using System.Text.Json;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The options of a process that uses replicated actors and is not a node. HOCON sets <c>raft.client</c>.</summary>
public sealed class ReplicatedActorsClientOptions
{
    /// <summary>
    /// The nodes, written like their members: <c>n1=10.0.0.1:4053</c>. Name all of them, or at least a majority. The first call
    /// needs answers from half of them; after that one is enough to find the leader.
    /// </summary>
    public IReadOnlyList<string> Contacts { get; set; } = [];

    /// <summary>
    /// The address at which the nodes reach this process, as <c>host:port</c>; port 0 takes any free one. By default it is a free
    /// port of the network interface that leads to the contacts. <c>WithRemoting</c> and HOCON override it.
    /// </summary>
    public string? Address { get; set; }

    /// <summary>The same codec as the nodes' <see cref="ReplicatedActorsOptions.Codec"/>. Default: JSON.</summary>
    public IRaftCodec Codec { get; set; } = new JsonRaftCodec(JsonSerializerOptions.Default);

    internal WorkerKinds Workers { get; set; } = WorkerKinds.None;

    internal TimeSpan HandlerTimeout { get; set; } = ActorHost.DefaultHandlerTimeout;

    internal bool NamesInTelemetry { get; set; }

    /// <inheritdoc cref="ReplicatedActorsOptions.AddWorker"/>
    public ReplicatedActorsClientOptions AddWorker<TWorker>()
        where TWorker : StatelessWorker
    {
        Workers = Workers.With(typeof(TWorker));
        return this;
    }

    internal ActorCatalog ToCatalog() =>
        new([], Codec, groups: 0, version: 0) { Workers = Workers, NamesInTelemetry = NamesInTelemetry };
}
