extern alias current;

using Akka.Actor;
using Raft.Actors.Compatibility;
using Raft.Actors.Protocol;
using Current = current::Raft.Actors.Inspection.ActorTreeReader;

namespace Raft.Actors.Inspection;

/// <summary>Reads the actor tree of this process.</summary>
[Obsolete("Use GetActorsAsync of a group's Inspection.", DiagnosticId = Former.Warning)]
public static class ActorTreeReader
{
    public const int MaxActors = Current.MaxActors;

    public const int MaxDepth = Current.MaxDepth;

    public static ActorTree Read(ExtendedActorSystem system, GetActors query) => Current.Read(system, query);
}
