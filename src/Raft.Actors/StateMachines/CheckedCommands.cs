using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Makes sure that the commands of a typed state machine are applied as they were written. A leader appends only those that it
/// can read, and says so in the first entry of its term. So a replica that can't read such a command has the wrong program, and
/// halts. The commands of other terms may be a client's garbage, and are applied as release 0.5 did.
/// </summary>
/// <param name="codec">The state machine's codec.</param>
/// <param name="type">The type of the commands.</param>
/// <param name="read">Reads a command that has just arrived.</param>
internal sealed class CheckedCommands(ExactCodec codec, Type type, Func<ReadOnlyMemory<byte>, object?> read)
{
    /// <summary>A client chooses the names of members.</summary>
    private const int MaxReasonLength = 1000;

    private Term _term;
    private ReadOnlyMemory<byte> _announced;
    private JsonCodes _codes = JsonCodes.Unknown;
    private bool _hasUnchecked;
    private bool _hasMisread;
    private bool _wantsSnapshot;
    private bool _hasCommands;
    private volatile bool _wantsLastSnapshot;

    public bool AreJson => codec.Plain is IJsonCodec;

    /// <summary>
    /// Whether a snapshot should precede an orderly stop, because the next build may give the commands since the last one another
    /// meaning. Any thread may ask.
    /// </summary>
    public bool WantsLastSnapshot => _wantsLastSnapshot;

    /// <summary>Returns the content of a leader's first entry. Any thread may ask.</summary>
    /// <param name="maxBytes">The most bytes that an entry may have.</param>
    public ReadOnlyMemory<byte> Announcement(long maxBytes) =>
        codec.CodesOf(type) is var codes && codes.Length <= maxBytes ? codes : JsonCodes.Describe(codec: null, []);

    /// <summary>Returns why a command must not enter the log, as sentences; null if it may. Any thread may ask.</summary>
    public string? Refusal(ReadOnlyMemory<byte> command)
    {
        try
        {
            return read(command) is null ? "A command can't be null." : null;
        }
        catch (Exception e)
        {
            // The constructors and setters of the user's types may throw anything; only this command fails.
            return $"The leader can't read this command. {e.Message[..Math.Min(e.Message.Length, MaxReasonLength)]}";
        }
    }

    /// <summary>An entry is about to be applied.</summary>
    public void OnEntry(LogEntry entry)
    {
        if (entry.Kind != EntryKind.NoOp || entry.Command.IsEmpty) return;
        Begin(entry.Term, entry.Command);

        // A later build could misread what is not checked, and not know it. What this one has misread must stay in the log.
        (_wantsSnapshot, _hasUnchecked) = (_wantsSnapshot || (_hasUnchecked && !_hasMisread), false);
    }

    /// <param name="isReplaying">Whether the results have yet to be compared with those before the start.</param>
    public void OnBatchApplied(bool isReplaying) => _wantsLastSnapshot = _hasCommands && !_hasMisread && !isReplaying;

    /// <summary>Returns true once, if a snapshot should replace the entries that were not checked.</summary>
    public bool TakeSnapshotWish()
    {
        (var isWanted, _wantsSnapshot) = (_wantsSnapshot, false);
        return isWanted;
    }

    /// <summary>The state machine has just been captured for a snapshot.</summary>
    public TypeRecord Capture() => new(_term, _announced, codec.CodesOfSnapshots());

    /// <param name="record">That of the snapshot which the state machine is about to restore; null if it has none.</param>
    public void OnRestoring(TypeRecord? record)
    {
        Begin(record?.CheckedTerm ?? default, record?.CommandCodes ?? default);
        (_hasUnchecked, _hasMisread) = (record is null, false);
        (_hasCommands, _wantsLastSnapshot) = (false, false);
        codec.SnapshotCodes = JsonCodes.Parse(record?.StateCodes ?? default);
    }

    public void OnRestored() => codec.SnapshotCodes = null;

    /// <summary>Reads a committed command, and returns false if it is to be skipped.</summary>
    /// <exception cref="MisreadCommandException">Its leader could read it, and this build can't.</exception>
    public bool TryRead<T>(CommandContext context, ReadOnlyMemory<byte> command, out T typed)
    {
        _hasCommands = true;
        if (!_announced.IsEmpty && context.Term == _term)
        {
            typed = ReadChecked<T>(command);
            return true;
        }

        var isRead = false;
        (typed, _hasUnchecked) = (default!, true);
        try
        {
            typed = codec.Plain.Read<T>(new ReadOnlySequence<byte>(command));
            isRead = typed is not null;
            context.IsUnreadable = !isRead;
            codec.Require(command, typed, ReadAs.Stored);
        }
        catch (Exception e) when (e is FormatException || isRead)
        {
            (context.IsUnreadable, context.Misreading) = (true, isRead ? e.Message : null);
        }

        _hasMisread |= context.IsUnreadable;
        return isRead;
    }

    private T ReadChecked<T>(ReadOnlyMemory<byte> command)
    {
        try
        {
            return codec.Read<T>(command, ReadAs.Stored, _codes)
                ?? throw new FormatException($"A {typeof(T).Name} would be read as null.");
        }
        catch (FormatException e)
        {
            throw new MisreadCommandException(e);
        }
    }

    private void Begin(Term term, ReadOnlyMemory<byte> announced) =>
        (_term, _announced, _codes) = (term, announced.ToArray(), JsonCodes.Parse(announced));
}

/// <summary>This build would misread a committed command. The message is that of the cause.</summary>
internal sealed class MisreadCommandException(FormatException cause) : FormatException(cause.Message, cause)
{
    public const string Remedy =
        "Nothing is lost: fix the type and start the node again, or start the former build and stop it in order before you "
        + "deploy this one.";
}
