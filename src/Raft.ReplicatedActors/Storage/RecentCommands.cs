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
    private const int FirstLength = 64;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private RecentCommand[] _commands = [];
    private long _added;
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
        _commands[_added++ % _commands.Length] =
            new RecentCommand(context.Index, context.Time, key, type, SenderOf(call), outcome);
        _appliedAt = clock();
    }

    /// <summary>Forgets all commands, because a snapshot has replaced later ones.</summary>
    public void Clear()
    {
        Array.Clear(_commands);
        _added = 0;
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
    LogIndex Index, TimeSpan Time, string Key, string Type, SenderInGroup Sender, Outcome.OutcomeOneofCase Outcome);
