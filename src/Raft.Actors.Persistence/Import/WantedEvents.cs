using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Actors.Events;
using Raft.Actors.Persistence.Plugins;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// A query without the ignored actors, and without the logs of Raft nodes, which grow with each event that is copied. An
/// application may use any persistence id, so a log is recognised by its serializer. Thread-safe.
/// </summary>
internal sealed class WantedEvents(ActorSystem system, ICurrentAllEventsQuery all) : ICurrentAllEventsQuery
{
    private readonly int _ofLogs = system.Serialization.FindSerializerForType(typeof(RaftEvent)).Identifier;
    private readonly FormerPlugins _former = FormerPlugins.Of(system);
    private readonly ConcurrentDictionary<string, bool> _logs = new(StringComparer.Ordinal);

    /// <summary>Knows a log only once the query has listed it.</summary>
    public bool Includes(string persistenceId) => !_logs.ContainsKey(persistenceId) && !_former.Ignores(persistenceId);

    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) => all.CurrentAllEvents(offset).Where(IsWanted);

    private bool IsWanted(EventEnvelope envelope)
    {
        if (envelope.Event is Payload stored && stored.Serializer == _ofLogs) _logs[envelope.PersistenceId] = true;
        return Includes(envelope.PersistenceId);
    }
}
