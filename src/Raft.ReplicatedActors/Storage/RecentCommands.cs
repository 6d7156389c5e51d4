using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The newest commands of a group, for its operators. They are no part of the state: a node that restarts has only those that it
/// applies again. A command costs an entry of an array, and no object.
/// </summary>
/// <param name="max">The number of commands to keep; 0 for none.</param>
/// <param name="clock">A clock of this process that never goes back.</param>
internal sealed class RecentCommands(int max, Func<TimeSpan> clock)
{
    /// <summary>Beyond this, the oldest commands lose their errors.</summary>
    public const int MaxErrorBytes = 256 << 10;

    private const int FirstLength = 64;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private RecentCommand[] _commands = [];
    private long _added;
    private long _errorBytes;

    /// <summary>No command before the one with this number has an error.</summary>
    private long _firstWithError;
    private LogIndex _since;
    private TimeSpan _appliedAt;

    /// <summary>The index from which on no command of an actor is missing; 0 if there are no commands.</summary>
    public LogIndex Since => _added > _commands.Length ? Oldest.Index : _since;

    /// <summary>The log time at present, as far as this node knows it; null before its first command.</summary>
    public TimeSpan? Now => _added == 0 ? null : Newest.Time + (clock() - _appliedAt);

    private int Count => (int)Math.Min(_added, _commands.Length);

    private ref RecentCommand Newest => ref At(0);

    private ref RecentCommand Oldest => ref At(Count - 1);

    /// <summary>Adds a command that was applied.</summary>
    /// <param name="context">The command's place in the log.</param>
    /// <param name="key">The actor's key.</param>
    /// <param name="type">The name of the command.</param>
    /// <param name="call">The command; null if a client sent it.</param>
    /// <param name="outcome">What the actor answered.</param>
    public void Add(CommandContext context, string key, string type, Call? call, Outcome.OutcomeOneofCase outcome)
    {
        if (max == 0) return;
        if (_added == _commands.Length && _added < max)
            Array.Resize(ref _commands, Math.Min(max, Math.Max(FirstLength, 2 * _commands.Length)));
        if (_added == 0) _since = context.Index;
        _errorBytes -= SizeOf(_commands[_added % _commands.Length].Error);
        _commands[_added++ % _commands.Length] =
            new RecentCommand(context.Index, context.Time, key, type, SenderOf(call), outcome);
        _appliedAt = clock();
    }

    /// <summary>Adds what only the leader knows to the command that was just applied.</summary>
    /// <param name="key">The actor's key.</param>
    /// <param name="duration">How long its handler took; null if none has run.</param>
    /// <param name="error">Why it has no result; null if it has one.</param>
    public void Complete(string key, TimeSpan? duration, string? error)
    {
        if (_added == 0 || Newest is not { Duration: null, Error: null } || Newest.Key != key) return;
        Newest = Newest with { Duration = duration, Error = error is null ? null : ErrorTexts.Shortened(error) };
        _errorBytes += SizeOf(Newest.Error);
        for (_firstWithError = Math.Max(_firstWithError, _added - Count); _errorBytes > MaxErrorBytes; _firstWithError++)
        {
            ref var oldest = ref _commands[_firstWithError % _commands.Length];
            _errorBytes -= SizeOf(oldest.Error);
            oldest = oldest with { Error = null };
        }
    }

    /// <summary>Forgets all commands, because a snapshot has replaced later ones.</summary>
    public void Clear()
    {
        Array.Clear(_commands);
        (_added, _errorBytes, _firstWithError) = (0, 0, 0);
    }

    /// <summary>The commands of an actor, the newest first.</summary>
    public IEnumerable<RecentCommand> Of(string key)
    {
        for (var i = 0; i < Count; i++)
        {
            if (At(i).Key == key) yield return At(i);
        }
    }

    /// <summary>
    /// Counts the commands of each actor in the last minute. If the group handled more than are kept, their frequency is that of
    /// those.
    /// </summary>
    /// <returns>The commands per minute by the actor's key.</returns>
    public IReadOnlyDictionary<string, long> PerMinute()
    {
        var counts = new Dictionary<string, long>(StringComparer.Ordinal);
        if (Now is not { } now) return counts;
        var time = now - Oldest.Time;
        var isShorter = _added > _commands.Length && time < Minute && time > TimeSpan.Zero;
        for (var i = 0; i < Count && now - At(i).Time <= Minute; i++)
            counts[At(i).Key] = counts.GetValueOrDefault(At(i).Key) + 1;
        return isShorter ? counts.ToDictionary(count => count.Key, count => (long)(count.Value * (Minute / time))) : counts;
    }

    private ref RecentCommand At(int age) => ref _commands[(_added - 1 - age) % _commands.Length];

    private static int SizeOf(string? error) => error is null ? 0 : 24 + (sizeof(char) * error.Length);

    private static SenderInGroup SenderOf(Call? call) =>
        call is null ? SenderInGroup.Caller
        : call.Reminder.Length > 0 ? SenderInGroup.Reminder
        : call.Effect.Length > 0 || call.Caller is not null ? SenderInGroup.Actor
        : SenderInGroup.Caller;
}

/// <summary>A command that was applied.</summary>
/// <param name="Index">Its log index.</param>
/// <param name="Time">Its log time.</param>
/// <param name="Key">The actor's key.</param>
/// <param name="Type">The name of the command.</param>
/// <param name="Sender">Who sent it.</param>
/// <param name="Outcome">What the actor answered.</param>
internal readonly record struct RecentCommand(
    LogIndex Index, TimeSpan Time, string Key, string Type, SenderInGroup Sender, Outcome.OutcomeOneofCase Outcome)
{
    /// <summary>How long its handler took; null unless this node has run it.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>Why it has no result; null unless this node has decided it.</summary>
    public string? Error { get; init; }
}
