using Akka.Configuration;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Placement;

/// <summary>A kind of placed group that the program can run.</summary>
/// <param name="StateMachine">Creates an empty state machine for the group with a name.</param>
/// <param name="Config">The configuration of its groups, below their own sections.</param>
/// <param name="Settings">The settings that follow from it.</param>
internal sealed record PlacedKind(Func<string, IStateMachine> StateMachine, Config Config, RaftSettings Settings)
{
    /// <summary>Whether a leader calls other groups while it decides.</summary>
    public bool HasCalls { get; init; }
}

/// <summary>What the program says of the placed groups.</summary>
/// <param name="Config">The configuration of the ActorSystem.</param>
/// <param name="Kinds">The kinds of groups that it can run.</param>
/// <param name="Groups">The groups that it names.</param>
internal sealed record PlacedProgram(
    Config Config, IReadOnlyDictionary<string, PlacedKind> Kinds, IReadOnlyList<CatalogEntry> Groups)
{
    /// <summary>Returns the kind of a group that <c>WithRaft</c> names; no other kind has a space.</summary>
    public static string KindOf(GroupId group) => $"group {group}";

    /// <summary>Returns the entry of a group that the program names, for as long as the catalogue has none.</summary>
    public static CatalogEntry Presume(GroupId group, string kind) =>
        new(group.Value, kind, Created: 0, Members: [], Hosts: [CatalogEntry.FormedMark]) { IsOfProgram = true };

    /// <inheritdoc cref="IPlacedProcess.Uncataloged"/>
    public IReadOnlyList<GroupId> Uncataloged { get; init; } = [];

    /// <summary>Returns why this process can't run a kind of group, as a clause with a full stop; null if it can.</summary>
    public string? WhyUnknown(string kind) =>
        Kinds.ContainsKey(kind) ? null
        : kind.Contains(' ', StringComparison.Ordinal)
            ? $"this program has no {kind}. Check its name (for actors, Actors:Name). raft groups drop would delete its data."
        : Kinds.Keys.Where(NameRule.IsValid).Order(StringComparer.Ordinal).ToArray() is [_, ..] known
            ? $"this program knows no kind of group named {kind}, only {string.Join(", ", known)}."
        : $"this program knows no kind of group named {kind}.";

    /// <summary>Returns the settings of this process's node of a group.</summary>
    /// <param name="entry">The group.</param>
    /// <param name="members">Its <c>raft.members</c>; empty if the node only joins a placed group.</param>
    /// <exception cref="RaftConfigurationException">A setting is wrong, or the program does not know the kind.</exception>
    public RaftSettings SettingsOf(CatalogEntry entry, IReadOnlyList<RaftMember> members)
    {
        var kind = Kinds.GetValueOrDefault(entry.Kind) ?? throw new RaftConfigurationException(WhyUnknown(entry.Kind)!);
        var config = RaftConfig.ForCataloged(Config, kind.Config, entry.Name, entry.Id, members, kind.Settings);
        return new RaftSettings(config) { Recovery = kind.Settings.Recovery };
    }
}
