using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Execution;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Persistence.State;

/// <summary>
/// The state machine of a group of <c>WithRaftPersistence</c> (docs/design/persistence.md). Its state is in a file that follows
/// from snapshot and log, and that no other instance reads.
/// </summary>
internal sealed class PersistenceMachine : ICapturingStateMachine, ISizedStateMachine, IHasCapabilities, IDisposable
{
    private readonly string _path;
    private Store? _store;
    private IStateMachineTurns? _turns;
    private WaitingReads? _waiting;
    private bool _isRestoring;

    /// <summary>Removes the file of a killed process, whose replica may have moved elsewhere since.</summary>
    /// <param name="path">The file; empty for a temporary one. It is created at the first use.</param>
    public PersistenceMachine(string path) => Database.Remove(_path = path);

    public long StateBytes => _store?.Tables.All.Sum(table => table.Bytes) ?? 0;

    /// <summary>A skipped command would take acknowledged events away from later ones.</summary>
    public Capabilities Capabilities => new() { Skipping = new(() => false), Waiting = new(TryBeginQuery, Attach, Dispose) };

    private Store Store => _store ??= new Store(_path) { Appended = append => _waiting?.OnAppended(append) };

    public bool NeedsSpace(ReadOnlyMemory<byte> command) => Command.Parser.ParseFrom(command.Span).Operations.Any(
        operation => operation is { DeleteEvents: null, DeleteSnapshots: null, Open: 0 });

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Store.Apply(context, Store.TryParse(Command.Parser, command.Span) ?? new Command()).ToByteArray();

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Answer(Request.Parser.ParseFrom(query.Span)).ToByteArray();

    public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending)
    {
        var request = Request.Parser.ParseFrom(query.Span);
        if (request.Read is not { Waits: true } read) return false;
        var page = Answer(request);
        if (page.Rows.Count > 0 || page.Position >= read.To) pending.Answer(page.ToByteArray());
        else _waiting!.Add(read, () => pending.Answer((_isRestoring ? page : Answer(request)).ToByteArray()));
        (read.After, read.Last) = (page.Position, 0);
        return true;
    }

    public IStateCapture Capture() => Store.Capture();

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) Dispose();
        _isRestoring = !isLast;
        Store.Restore(ref snapshot);
        if (isLast && !snapshot.IsEmpty) throw new FormatException("A snapshot ends within a record.");
        if (isLast) _waiting?.WakeAll();
    }

    public void Attach(IStateMachineTurns turns) => (_turns, _waiting) = (turns, new WaitingReads(turns));

    public void Dispose()
    {
        _store?.Dispose();
        _store = null;
    }

    /// <summary>A query that throws is only refused, so the next turn restarts the node.</summary>
    private Page Answer(Request request)
    {
        try
        {
            return Store.Answer(request);
        }
        catch (StateLostException lost)
        {
            _turns?.Post(() => throw lost);
            throw;
        }
    }
}
