using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Execution;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Persistence.State;

/// <summary>The state machine of a group of <c>WithRaftPersistence</c> (docs/design/persistence.md).</summary>
internal sealed class PersistenceMachine : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine, IHasCapabilities
{
    private readonly GroupTables _tables = new();
    private Store? _store;
    private WaitingReads? _waiting;
    private bool _isRestoring;

    public long StateBytes => _tables.All.Sum(table => table.Bytes);

    /// <summary>A skipped command would take acknowledged events away from later ones.</summary>
    public Capabilities Capabilities => new()
    {
        Stored = new(_tables.State, () => Store.CaptureHead(), _tables.Summarize, _tables.Resume) { MostlyAppends = true },
        Skipping = new(() => false),
        Waiting = new(TryBeginQuery, Attach),
    };

    private Store Store => _store ??= new Store(_tables) { Appended = append => _waiting?.OnAppended(append) };

    public bool NeedsSpace(ReadOnlyMemory<byte> command) => Command.Parser.ParseFrom(command.Span).Operations.Any(
        operation => operation is { DeleteEvents: null, DeleteSnapshots: null, Open: 0 });

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Store.Apply(context, Command.Parser.ParseOrNull(command.Span) ?? new Command()).ToByteArray();

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        Store.Answer(Request.Parser.ParseFrom(query.Span)).ToByteArray();

    public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending)
    {
        var request = Request.Parser.ParseFrom(query.Span);
        if (request.Read is not { Waits: true } read) return false;
        var page = Store.Answer(request);
        if (page.Rows.Count > 0 || page.Position >= read.To) pending.Answer(page.ToByteArray());
        else _waiting!.Add(read, () => pending.Answer((_isRestoring ? page : Store.Answer(request)).ToByteArray()));
        (read.After, read.Last) = (page.Position, 0);
        return true;
    }

    public IStateCapture Capture() => Store.Capture();

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) _tables.Clear();
        (_store, _isRestoring) = (isFirst ? null : _store, !isLast);
        Store.Restore(ref snapshot);
        if (isLast && !snapshot.IsEmpty) throw new FormatException("A snapshot ends within a record.");
        if (isLast) _waiting?.WakeAll();
    }

    public void Attach(IStateMachineTurns turns) => _waiting = new WaitingReads(turns);
}
