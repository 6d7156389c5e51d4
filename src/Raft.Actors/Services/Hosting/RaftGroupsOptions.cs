using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>
/// The groups that a service can create at run time. All processes need the same kinds. A process that lacks the kind of a group,
/// because its program is older, runs without a node of it.
/// </summary>
public sealed class RaftGroupsOptions
{
    private readonly Dictionary<string, Func<IServiceProvider, IStateMachine>> _kinds = new(StringComparer.Ordinal);

    /// <summary>
    /// Sets the options of the system group and of all groups that are created at run time, such as this node's id and the
    /// members. <c>raft.groups.NAME</c> in HOCON overrides them for one group.
    /// </summary>
    public Action<RaftOptions> Raft { get; set; } = _ => { };

    /// <summary>The kinds, and what creates their state machines.</summary>
    internal IReadOnlyDictionary<string, Func<IServiceProvider, IStateMachine>> Kinds => _kinds;

    /// <summary>Adds a kind of group.</summary>
    /// <param name="kind">
    /// The kind's name: 1 to 64 letters, digits, dots, dashes and underscores. It is stored in the log, so it can't change later.
    /// </param>
    /// <param name="stateMachine">
    /// Creates an empty state machine. It is called at each start of a node and must return a new instance each time.
    /// </param>
    /// <exception cref="RaftConfigurationException">The name is wrong or taken.</exception>
    public RaftGroupsOptions AddKind(string kind, Func<IStateMachine> stateMachine) => Add(kind, _ => stateMachine());

    /// <summary>
    /// Adds a kind of group whose state machines get constructor arguments from the application's services.
    /// </summary>
    /// <typeparam name="TStateMachine">The state machine. It needs no registration.</typeparam>
    /// <param name="kind">The kind's name.</param>
    /// <exception cref="RaftConfigurationException">The name is wrong or taken.</exception>
    public RaftGroupsOptions AddKind<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TStateMachine>(string kind)
        where TStateMachine : IStateMachine =>
        Add(kind, services => ActivatorUtilities.CreateInstance<TStateMachine>(services));

    private RaftGroupsOptions Add(string kind, Func<IServiceProvider, IStateMachine> stateMachine)
    {
        if (!NameRule.IsValid(kind))
            throw new RaftConfigurationException(
                $"WithRaftGroups: '{kind}' is not a valid kind name: use 1 to 64 letters, digits, dots, dashes and underscores.");
        return _kinds.TryAdd(kind, stateMachine)
            ? this
            : throw new RaftConfigurationException($"WithRaftGroups adds the kind {kind} twice.");
    }
}
