using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>The backups that a process had before it was started without their address.</summary>
/// <param name="FirstGroup">The group whose nodes report on them.</param>
/// <param name="Address">Where they went.</param>
/// <param name="Warning">What those nodes say.</param>
internal sealed record FormerBackups(GroupId FirstGroup, string Address, string Warning) : IExtension
{
    public static FormerBackups? Of(ActorSystem system) =>
        system.HasExtension<FormerBackups>() ? system.GetExtension<FormerBackups>() : null;
}
