using System.IO.Hashing;
using System.Text;
using Raft.Actors.Configuration;
using Raft.Actors.Deciding;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Execution;

/// <summary>A state machine of the library, which can do more than the public interfaces say.</summary>
internal interface IHasCapabilities
{
    Capabilities Capabilities { get; }
}

/// <summary>
/// What a state machine can do besides commands, queries and snapshots; null for what it can't. Functions run on the turn of its
/// actor, unless they say otherwise. The bytes of commands and queries may be invalid.
/// </summary>
internal sealed record Capabilities
{
    public ISizedStateMachine? Sized { get; private init; }

    public IDecidingStateMachine? Deciding { get; private init; }

    /// <summary>Its bulk is in tables, which can be on disk.</summary>
    public StoredState? Stored { get; init; }

    /// <summary>Deciding and leading need it, too.</summary>
    public WaitingCapability? Waiting { get; init; }

    public LeadingCapability? Leading { get; init; }

    /// <summary>
    /// Returns whether a follower answers a query as the leader would. Without it, all qualify unless queries can wait. It runs
    /// on the node's thread, so it must not read the state.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, bool>? IsForAnyReplica { get; init; }

    /// <summary>Tells which commands a query need not wait for. Without it, each command may affect each query.</summary>
    public ReadScopes? Scopes { get; init; }

    public VersionCapability? Versions { get; init; }

    /// <summary>Captures the state to compare it with other replicas; returns null while they may rightly differ.</summary>
    public Func<IStateCapture?>? CaptureCanonical { get; init; }

    /// <summary>Identifies the build, if only replicas of one build can compare that capture; otherwise 0.</summary>
    public ulong Build { get; init; }

    /// <summary>Whether the library writes and hashes the state, each in one step.</summary>
    public bool HasTypedState => Build != 0;

    /// <inheritdoc cref="CommitPosition.ApplyBuild"/>
    public ulong ApplyBuild { get; private init; }

    /// <summary>Whether release 0.4 stores the same state in other bytes, so that its hash of the state differs.</summary>
    public Func<bool>? HasNewLayout { get; init; }

    /// <summary>The newest entry after which the replicas compare their states at once, whatever the settings say.</summary>
    public Func<LogIndex>? ComparesAt { get; init; }

    /// <summary>Tells <see cref="CommitPosition.AwaitsFormat"/>. It runs on the node's thread.</summary>
    public Func<bool>? AwaitsFormat { get; init; }

    public SkipPolicy? Skipping { get; init; }

    /// <summary>Its commands are typed.</summary>
    public CheckedCommands? Commands { get; init; }

    /// <summary>Returns how many bytes a command would add to the state now, at most. Less than 0 if it frees space.</summary>
    public Func<ReadOnlyMemory<byte>, long>? GrowthOf { get; init; }

    /// <summary>Its own limits. Any thread calls this, also during a command, so it must read only plain numbers.</summary>
    public Func<RaftSettings, IEnumerable<LimitUse>>? ReadLimits { get; init; }

    /// <summary>Returns what a state machine declares, and what follows from its interfaces.</summary>
    public static Capabilities Of(IStateMachine machine)
    {
        var own = (machine as IHasCapabilities)?.Capabilities
            ?? new Capabilities { Commands = (machine as IHasCodec)?.Commands };
        if (own.Commands is not null && machine.GetType().Assembly != typeof(Capabilities).Assembly)
            own = own with { ApplyBuild = BuildOf(machine.GetType(), own.Build) };
        if (machine is StoredStateMachine stored) own = own with { Stored = stored.State };
        if (machine is ICanonicalStateMachine)
            own = own with { CaptureCanonical = () => WholeState.CaptureOf(machine), Build = 0 };
        return own with { Sized = machine as ISizedStateMachine, Deciding = machine as IDecidingStateMachine };
    }

    /// <summary>Hashes the modules of a class, of its base classes and of their type arguments. Never 0.</summary>
    private static ulong BuildOf(Type machine, ulong ofState)
    {
        List<Type> types = [];
        for (var type = machine; type is not null; type = type.BaseType) types.AddRange([type, .. type.GenericTypeArguments]);
        var names = types.Where(type => !JsonCodes.IsOfDotNet(type)).Select(type => $"{type} {type.Module.ModuleVersionId}");
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\n', names)), (long)ofState) | 1;
    }
}

/// <summary>Queries can wait for later commands.</summary>
/// <param name="TryBegin">Begins to answer, on any node; false if <see cref="IStateMachine.Query"/> shall do so.</param>
/// <param name="Attach">Called once, before anything else; never if it only replays a log or reads a backup.</param>
/// <param name="Detach">The actor stops. What is posted from now on never runs.</param>
internal sealed record WaitingCapability(
    Func<ReadOnlyMemory<byte>, IPendingQuery, bool> TryBegin, Action<IStateMachineTurns>? Attach = null, Action? Detach = null)
{
    /// <summary>Cheaply selects the queries that are begun. The others are answered at once, however many wait.</summary>
    public Func<ReadOnlySpan<byte>, bool> MayWait { get; init; } = _ => true;
}

/// <summary>There are tasks while the node leads, such as ending leases. Unlike deciding, they cost commands nothing.</summary>
/// <param name="Lead">This node leads, and has applied everything up to the first entry of its term.</param>
/// <param name="IsForLeader">
/// Cheaply tells whether a query needs the tasks. The state machine gets such a query only while they last, and only if a
/// majority has confirmed the leader of their term after it arrived.
/// </param>
/// <param name="Counts">The leases and locks.</param>
/// <param name="GrantsLease">Whether a command adds a lease. It runs on the node's thread, so it must not read the state.</param>
internal sealed record LeadingCapability(
    Func<ILeaderTerm, ILeaderTasks> Lead, Func<ReadOnlySpan<byte>, bool> IsForLeader, ILeaseCounts Counts,
    Func<ReadOnlyMemory<byte>, bool> GrantsLease);

/// <summary>
/// The state machine has gained commands since a release. It behaves as that release did until a leader marks a command with
/// a newer version (docs/design/store.md).
/// </summary>
/// <param name="Latest">The highest version that this release can apply.</param>
/// <param name="Current">The highest version with which an applied command was marked; 0 if none was.</param>
/// <param name="WishOf">Cheaply finds a command's version. It runs on the node's thread, so it must not read the state.</param>
/// <param name="Mark">Appends the mark with which a command first raises the version. It runs on the node's thread, too.</param>
internal sealed record VersionCapability(
    int Latest, Func<int> Current, Func<ReadOnlySpan<byte>, int> WishOf, Func<ReadOnlyMemory<byte>, int, byte[]> Mark);
