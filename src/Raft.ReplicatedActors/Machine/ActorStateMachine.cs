using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// The state machine of a group of actors. After each command it has the new state of the actor as bytes: a command that fails
/// leaves no trace, and a snapshot needs nothing from the actors.
/// </summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="maxActive">The number of actors that are kept as objects.</param>
/// <param name="recent">Keeps the newest commands for operators.</param>
/// <param name="onFailure">Called when a handler fails, with the exception and the actor.</param>
internal sealed class ActorStateMachine(
    ActorCatalog catalog, int maxActive, RecentCommands recent, Action<Exception, string> onFailure)
    : ICapturingStateMachine, ISkippingStateMachine
{
    private readonly StoredActors _actors = new();

    /// <summary>
    /// Queries have objects of their own, so that one which changes the state by mistake does not change the log's.
    /// </summary>
    private readonly ActiveActors _forCommands = new(maxActive);
    private readonly ActiveActors _forQueries = new(maxActive);
    private readonly ReceivedMessages _received = new();
    private int _groups;
    private int _version;

    /// <summary>Learns over how many groups the log spreads the names.</summary>
    public Action<int> OnGroups { get; init; } = _ => { };

    /// <summary>The version of the group; 0 before its first command.</summary>
    public int Version => _version;

    /// <summary>The index of the newest command since this object exists.</summary>
    public LogIndex LastApplied { get; private set; }

    /// <summary>The actor that the newest command was for, and its state afterwards; null if it does not exist.</summary>
    public (string Key, ActorRecord? Record) Newest { get; private set; }

    /// <summary>All actors with their states, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> Actors => _actors.All;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        (LastApplied, Newest) = (context.Index, default);
        var outcome = Apply(context, ParseCommand(command), isSkipped: false);
        context.IsRefusal = outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result;
        return outcome.ToByteArray();
    }

    /// <summary>
    /// A skipped message counts as received and refused. Otherwise its sender would deliver it again, and get nothing back.
    /// </summary>
    public void Skip(CommandContext context, ReadOnlyMemory<byte> command) =>
        Apply(context, ParseCommand(command), isSkipped: true);

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are no query of actors.</exception>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var parsed = ParseQuery(query);
        var reports = new GroupReports(_actors, recent);
        IMessage answer = parsed.QueryCase switch
        {
            ActorQuery.QueryOneofCase.Call => Ask(parsed.Call),
            ActorQuery.QueryOneofCase.Overview => reports.Overview(),
            ActorQuery.QueryOneofCase.List => reports.List(parsed.List),
            ActorQuery.QueryOneofCase.Describe => reports.Describe(parsed.Describe, _version),
            _ => throw new FormatException("The query is empty, or of a newer version."),
        };
        return answer.ToByteArray();
    }

    /// <inheritdoc/>
    public IStateCapture Capture() => new ActorsCapture(Header(), _actors.Capture(Write));

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are no snapshot of actors.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst)
        {
            _actors.Clear();
            _forCommands.Clear();
            _forQueries.Clear();
            _received.Restore([]);
            recent.Clear();
            (_groups, _version, Newest) = (0, 0, default);
        }

        if (_version == 0 && SnapshotRecords.TryRead(SnapshotHeader.Parser, ref snapshot, out var header))
        {
            Begin(header.Groups, header.Version);
            _received.Restore(header.Received);
        }

        while (_version > 0 && SnapshotRecords.TryRead(StoredActor.Parser, ref snapshot, out var actor))
            _actors.Set(ActorKey.Parse(actor.Key).Kind, actor.Key, new ActorRecord(actor.State.Memory, Reminders(actor)));

        if (isLast && !snapshot.IsEmpty)
            throw new FormatException($"The snapshot of the actors ends within one: {snapshot.Length} bytes are left.");
    }

    private Outcome Apply(CommandContext context, ActorCommand? command, bool isSkipped)
    {
        if (command is not { Groups: > 0, Version: > 0 }) return Outcomes.Refused("The command is not one of actors.");
        if (_version == 0) Begin(command.Groups, command.Version);
        if (command.Groups != _groups) return Outcomes.Refused(GroupCount.Refusal(_groups, command.Groups));
        switch (command.CommandCase)
        {
            case ActorCommand.CommandOneofCase.Call: return Handle(context, command.Call, isSkipped);
            case ActorCommand.CommandOneofCase.RaiseVersion:
                Begin(_groups, Math.Max(_version, command.Version));
                return Outcomes.Done(default);
            case ActorCommand.CommandOneofCase.Start: return Outcomes.Done(default);
            default: return Outcomes.Refused("The command is empty, or of a newer version.");
        }
    }

    /// <exception cref="InvalidOperationException">
    /// This program is older than the group, and would reach another state.
    /// </exception>
    private void Begin(int groups, int version)
    {
        (_groups, _version) = (groups, version);
        OnGroups(groups);
        if (version > catalog.Version)
            throw new InvalidOperationException(
                $"the actors have version {version}, and this program has version {catalog.Version}; start the newer program");
    }

    private Outcome Handle(CommandContext context, Call call, bool isSkipped)
    {
        if (!_received.IsNew(call)) return Outcomes.Done(default);

        // The version is raised in one group after the other. An actor of a group that has it may send a new command already.
        if (call.Version > _version) Begin(_groups, call.Version);
        var key = ActorKey.Of(call.Kind, call.Name);
        var exists = _actors.TryGetValue(ref key, out var record);
        if (call.Reminder.Length > 0)
        {
            // A reminder that was replaced or removed after its command was sent.
            if (record.EffectOf(call.Reminder) != ReceivedMessages.IdOf(call.Effect)) return Outcomes.Done(default);
            record = record.Without(call.Reminder);
            _actors.Set(call.Kind, key, record);
        }

        var found = FindHandler(call, isCommand: true);
        context.CommandType = found?.Handler.Name;
        var outcome = isSkipped ? Outcomes.Refused("An operator had the command skipped.")
            : found is not (var kind, var handler) ? Unknown(call)
            : Run(_forCommands, kind, key, exists, record, actor =>
            {
                var work = new ActorWork(catalog, call, context, record, _version);
                var result = handler.Handle(catalog.Codec, actor, call.Message.Memory, work.Context);
                Keep(kind, key, work.End(actor.Save(catalog.Codec)));
                return result;
            });
        Newest = (key, _actors.TryGetValue(ref key, out var after) ? after : null);
        recent.Add(context, key, found?.Handler.Name ?? call.Type, call, outcome);
        if (outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result && call.IfRefused is { } back)
            context.Emit(new ActorEffect { Call = back }.ToByteArray());
        return outcome;
    }

    private SnapshotHeader? Header()
    {
        if (_version == 0) return null;
        var header = new SnapshotHeader { Groups = _groups, Version = _version };
        header.Received.Add(_received.State());
        return header;
    }

    private Outcome Ask(Call call)
    {
        if (FindHandler(call, isCommand: false) is not (var kind, var handler)) return Unknown(call);
        var key = ActorKey.Of(call.Kind, call.Name);
        var exists = _actors.TryGetValue(ref key, out var record);
        return Run(
            _forQueries,
            kind,
            key,
            exists,
            record,
            actor => handler.Handle(catalog.Codec, actor, call.Message.Memory, context: null));
    }

    /// <summary>Runs a handler. If it throws, the actor is read from its bytes the next time.</summary>
    private Outcome Run(
        ActiveActors active,
        ActorKind kind,
        string key,
        bool exists,
        ActorRecord record,
        Func<ReplicatedActor, ReadOnlyMemory<byte>> handle)
    {
        try
        {
            return Outcomes.Done(handle(Activate(active, kind, key, exists, record)));
        }
        catch (ActorRefusedException e)
        {
            active.Forget(key);
            return Outcomes.Refused(e.Message);
        }
#pragma warning disable CA1031 // The user's code may throw anything. A lack of memory, however, is this node's alone.
        catch (Exception e) when (e is not (OutOfMemoryException or InsufficientExecutionStackException))
#pragma warning restore CA1031
        {
            active.Forget(key);
            onFailure(e, key);
            return Outcomes.Failed(e is ActorDefinitionException
                ? e.Message
                : $"{kind.Name} failed ({e.GetType().Name}); its state is unchanged. The log of the node has the exception.");
        }
    }

    private ReplicatedActor Activate(ActiveActors active, ActorKind kind, string key, bool exists, ActorRecord record)
    {
        if (active.Find(key) is { } present) return present;
        var actor = kind.Create();
        if (!exists) return actor;
        actor.Load(catalog.Codec, record.State);
        active.Add(key, actor);
        return actor;
    }

    private void Keep(ActorKind kind, string key, ActorRecord? record)
    {
        _forQueries.Forget(key);
        if (record is { } kept)
        {
            _actors.Set(kind.Name, key, kept);
            return;
        }

        _actors.Remove(kind.Name, key);
        _forCommands.Forget(key);
    }

    /// <summary>
    /// All nodes find the same handlers, whatever their programs have, because the version of the group decides.
    /// </summary>
    private (ActorKind Kind, MessageHandler Handler)? FindHandler(Call call, bool isCommand) =>
        catalog.Find(call.Kind) is { } kind && kind.Find(call.Type) is { } handler
        && handler.IsCommand == isCommand && Math.Max(kind.Since, handler.Since) <= Math.Max(_version, 1)
            ? (kind, handler)
            : null;

    private Outcome Unknown(Call call) => Outcomes.Refused(
        $"{call.Kind} does not handle {call.Type} in version {_version} of its group. If it is new, raise the version when all "
        + "nodes run the new program.");

    private static int Write(IBufferWriter<byte> snapshot, string key, ActorRecord record)
    {
        var actor = new StoredActor { Key = key, State = UnsafeByteOperations.UnsafeWrap(record.State) };
        foreach (var reminder in record.Reminders ?? [])
            actor.Reminders.Add(new StoredReminder
            {
                Name = reminder.Name,
                Effect = ActorKey.Bytes(reminder.Effect),
                Due = (long)(reminder.Due?.TotalMilliseconds ?? 0),
            });
        SnapshotRecords.Write(snapshot, actor);
        return key.Length + record.State.Length;
    }

    private static Reminder[]? Reminders(StoredActor actor) => actor.Reminders.Count == 0
        ? null
        : [.. actor.Reminders.Select(reminder => new Reminder(
            reminder.Name,
            new Guid(reminder.Effect.Span, bigEndian: true),
            reminder.Due == 0 ? null : TimeSpan.FromMilliseconds(reminder.Due)))];

    private static ActorCommand? ParseCommand(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return ActorCommand.Parser.ParseFrom(bytes.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static ActorQuery ParseQuery(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return ActorQuery.Parser.ParseFrom(bytes.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new FormatException("The bytes are not a query of actors.", e);
        }
    }

    /// <summary>The header, and then the actors.</summary>
    private sealed class ActorsCapture(SnapshotHeader? header, IStateCapture actors) : IStateCapture
    {
        private SnapshotHeader? _header = header;

        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            if (_header is not null) SnapshotRecords.Write(snapshot, _header);
            _header = null;
            return actors.WriteNext(snapshot, bytes);
        }

        public void Dispose() => actors.Dispose();
    }
}
