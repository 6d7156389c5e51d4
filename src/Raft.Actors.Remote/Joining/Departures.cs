using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using MemberStatus = Akka.Cluster.MemberStatus;

namespace Raft.Actors.Remote.Joining;

/// <summary>A process of the Akka cluster, as <see cref="Departures"/> sees it.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Node">The Raft node that it runs; null if it runs none, such as a lighthouse.</param>
/// <param name="Status">Its status in the Akka cluster.</param>
/// <param name="Silence">How long it has been unreachable; null if it is reachable.</param>
/// <param name="Listener">The Raft node that last showed its certificate at this address; null if none did.</param>
internal sealed record AkkaMember(Address Address, NodeId? Node, MemberStatus Status, TimeSpan? Silence, string? Listener = null);

/// <summary>
/// Decides which unreachable processes of the Akka cluster are gone for good. The silence of a Raft node proves nothing: it
/// returns when the network does.
/// </summary>
internal static class Departures
{
    /// <summary>
    /// How long a process without a Raft node may be unreachable. If it is alive after all, it rejoins by itself.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>How long a process that is no longer listed may be unreachable. Longer than the pause between look-ups.</summary>
    private static readonly TimeSpan UnlistedTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns the processes that are gone: they left, have a successor of the same name, or run no Raft node and were silent for
    /// long.
    /// </summary>
    /// <param name="members">All processes, oldest first.</param>
    public static IEnumerable<AkkaMember> Find(IReadOnlyList<AkkaMember> members) =>
        members.Where((member, age) => member.Silence is { } silence && member.Status switch
        {
            MemberStatus.Down => false,
            MemberStatus.Leaving or MemberStatus.Exiting => true,
            _ when member.Node is { } node =>
                members.Skip(age + 1).Any(younger => younger.Node == node) || members.Any(other => KeepsOut(other, node)),
            _ => silence >= Timeout,
        });

    /// <summary>
    /// Returns the silent processes that Akka.Discovery no longer lists. Only a majority decides that: a process that is cut off
    /// may see a list without the others, and would quarantine them all. A listed process that is down counts for the majority,
    /// because its successor waits there.
    /// </summary>
    /// <param name="members">All processes.</param>
    /// <param name="listed">The addresses that Akka.Discovery lists.</param>
    public static IEnumerable<AkkaMember> Unlisted(IReadOnlyList<AkkaMember> members, IReadOnlyList<HostPort> listed)
    {
        bool IsListed(AkkaMember member) => listed.Contains(HostPort.Of(member.Address));
        var present = members.Count(member => member.Status == MemberStatus.Down ? IsListed(member) : member.Silence is null);
        var silent = members.Where(member => member.Status != MemberStatus.Down && member.Silence is not null).ToArray();
        return present > silent.Length ? silent.Where(member => member.Silence >= UnlistedTimeout && !IsListed(member)) : [];
    }

    /// <summary>Returns the Raft nodes that are reachable at two addresses, which are two processes with one node id.</summary>
    /// <param name="members">All processes, oldest first.</param>
    public static IEnumerable<(NodeId Node, Address Older, Address Younger)> Duplicates(IEnumerable<AkkaMember> members) =>
        from member in members
        where member.Silence is null && member.Node is not null
        group member.Address by member.Node!.Value into addresses
        where addresses.Count() > 1
        select (addresses.Key, addresses.First(), addresses.Last());

    /// <summary>
    /// Returns whether a successor waits at the address of another process. Akka lets it join only after removing that process,
    /// and removes nobody while the predecessor is unreachable.
    /// </summary>
    private static bool KeepsOut(AkkaMember other, NodeId node) =>
        other.Status == MemberStatus.Down && other.Node != node && other.Listener == node.Value;
}
