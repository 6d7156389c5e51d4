using Akka.Actor;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>Where the actors of other processes are. All processes give their actors the same names.</summary>
internal static class ProcessPath
{
    public static string DiagnosticsName(GroupId group) => $"raft-{group}-diagnostics";

    /// <summary>Returns the path of an actor in the process of a node.</summary>
    /// <param name="system">The ActorSystem of this process.</param>
    /// <param name="name">The actor's name.</param>
    /// <param name="member">The node.</param>
    public static string Of(ExtendedActorSystem system, string name, RaftMember member)
    {
        var address = new Address(system.Provider.DefaultAddress.Protocol, system.Name, member.Host, member.Port);
        return $"{address}/user/{name}";
    }
}
