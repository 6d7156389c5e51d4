using System.Buffers;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Clients;
using Raft.Actors.Compatibility;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using GroupInspection = Raft.Actors.Groups.GroupInspection;

/// <summary>Former members of types that still exist. Without a namespace, they need no using directive.</summary>
public static class FormerMembers
{
    extension(RaftGroups groups)
    {
        [Obsolete("Use RaftGroups.Get.", DiagnosticId = Former.Warning)]
        public static RaftGroups For(ActorSystem system) => RaftGroups.Get(system);

        [Obsolete("Use GetGroup.", DiagnosticId = Former.Warning)]
        public RaftGroup Group(string? name = null) => RaftGroup.Of(groups.GetGroup(name));

        [Obsolete("Use GetClient.", DiagnosticId = Former.Warning)]
        public RaftClient Client(string? name = null) => (RaftClient)groups.GetClient(name);
    }

    extension(GroupInspection inspection)
    {
        [Obsolete("Use DiagnoseAllAsync.", DiagnosticId = Former.Warning)]
        public Task<IReadOnlyList<NodeDiagnostics>> ExamineAllAsync(TimeSpan timeout) => inspection.DiagnoseAllAsync(timeout);
    }

    extension(RaftConfig)
    {
        [Obsolete("Use RaftConfig.ForGroup.", DiagnosticId = Former.Warning)]
        public static Config OfGroup(Config config, GroupId group) => RaftConfig.ForGroup(config, group);
    }

    extension(RaftSettings settings)
    {
        [Obsolete("Use AllowsInMemoryJournal.", DiagnosticId = Former.Warning)]
        public bool IsVolatile => settings.AllowsInMemoryJournal;

        [Obsolete("Use ElectionTimeoutMin * (1 - MaxClockDrift) / (1 + MaxClockDrift).", DiagnosticId = Former.Warning)]
        public TimeSpan Lease => settings.Lease;
    }

    extension(IStateMachine machine)
    {
        [Obsolete("Use Apply(new CommandContext(index), command).", DiagnosticId = Former.Warning)]
        public ReadOnlyMemory<byte> Apply(LogIndex index, ReadOnlyMemory<byte> command) =>
            machine.Apply(new CommandContext(index), command);

        [Obsolete("Use a cast to IStateMachine.", DiagnosticId = Former.Warning)]
        public void TakeSnapshot(IBufferWriter<byte> snapshot) => machine.TakeSnapshot(snapshot);

        [Obsolete("Use a cast to IStateMachine.", DiagnosticId = Former.Warning)]
        public void Restore(ReadOnlySequence<byte> snapshot) => machine.Restore(snapshot);
    }

    extension(LogEntry entry)
    {
        [Obsolete("Use Command.Length; the encoding is internal.", DiagnosticId = Former.Warning)]
        public static int EncodedOverhead => LogEntry.EncodedOverhead;

        [Obsolete("Use Command.Length; the encoding is internal.", DiagnosticId = Former.Warning)]
        public int EncodedBytes => entry.EncodedBytes;
    }

    extension(CommandOrigin origin)
    {
        [Obsolete("Use the entry's Command.Length; the encoding is internal.", DiagnosticId = Former.Warning)]
        public int EncodedBytes => origin.EncodedBytes;

        [Obsolete("Use IdempotencyKey.Parse to check a key.", DiagnosticId = Former.Warning)]
        public string? Problem() => origin.Problem();
    }

    extension(Term)
    {
        [Obsolete("Use a limit of your own.", DiagnosticId = Former.Warning)]
        public static long MaxAdvance => Term.MaxAdvance;
    }

    extension(NodeScope scope)
    {
        [Obsolete("Use RaftMember.", DiagnosticId = Former.Warning)]
        public void Deconstruct(out GroupId Group, out Member Node) => (Group, Node) = (scope.Group, scope.Node);
    }

    extension(NodeStatus status)
    {
        [Obsolete("Use the properties.", DiagnosticId = Former.Warning)]
        public void Deconstruct(
            out NodeId NodeId, out ClusterId ClusterId, out GroupId GroupId, out RaftRole Role, out Term Term,
            out NodeId? VotedFor, out NodeId? LeaderId, out LogIndex CommitIndex, out LogIndex LastApplied,
            out LogIndex LastLogIndex, out Term LastLogTerm, out LogIndex SnapshotIndex, out LogIndex DurableIndex,
            out IReadOnlyList<MemberStatus> Members, out LogIndex FirstLogIndex, out TimeSpan? ElectionTimeout,
            out TimeSpan? ElectionTimeoutLeft) =>
            (NodeId, ClusterId, GroupId, Role, Term, VotedFor, LeaderId, CommitIndex, LastApplied, LastLogIndex, LastLogTerm,
            SnapshotIndex, DurableIndex, Members, FirstLogIndex, ElectionTimeout, ElectionTimeoutLeft, _) = status;
    }
}
