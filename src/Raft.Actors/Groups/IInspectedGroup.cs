using Akka.Actor;

namespace Raft.Actors.Groups;

/// <summary>
/// A group of this library. These members are not on <see cref="IRaftGroup"/>, which users must be able to implement and mock.
/// </summary>
internal interface IInspectedGroup : IRaftGroup
{
    /// <summary>Inspects the processes of the group: their actors, disks, clocks and connections.</summary>
    GroupInspection Inspection { get; }

    /// <summary>
    /// The <c>Scope</c> of the Meter of this process. It distinguishes its metrics from those of other nodes in the same program.
    /// </summary>
    Address Scope { get; }
}
