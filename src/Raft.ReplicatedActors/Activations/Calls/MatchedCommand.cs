using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>A command of one run of a handler, and what a <see cref="CommandMatcher"/> has found for it.</summary>
/// <param name="mark">Its content and values, without a number.</param>
internal sealed class MatchedCommand(CallMark mark)
{
    public CallMark Mark => mark;

    /// <summary>The number of the journal's command that it resembles, until it has tried that one.</summary>
    public int? Assigned { get; set; }

    /// <summary>Ends when it is answered under the number that it is trying; null while it tries none.</summary>
    public Task<Outcome>? Sending { get; set; }

    /// <summary>The answer to an earlier command with other arguments, whose place it has; null if it has its own.</summary>
    public Outcome? Borrowed { get; set; }

    /// <summary>The command and the answer that the handler has got for it, if that was borrowed.</summary>
    public (Call Call, Outcome Answer)? First { get; set; }

    /// <summary>The content of the earlier command that it stands for, if there is one.</summary>
    public ByteString Repeats => (Borrowed?.Mark ?? mark).Content;

    /// <summary>Whether its arguments differ from those whose answer it has borrowed in more than new ids.</summary>
    public bool HasChanged => Borrowed?.Mark.Values is { } earlier && (earlier.Count != mark.Values.Count
        || earlier.Zip(mark.Values).Any(both => both.First != both.Second && !Arguments.IsId(both.First & both.Second)));

    /// <summary>Returns how many of its values another command has in the same places.</summary>
    public int SharedWith(CallMark other)
    {
        var count = 0;
        for (var i = 0; i < Math.Min(mark.Values.Count, other.Values.Count); i++)
            count += mark.Values[i] == other.Values[i] ? 1 : 0;
        return count;
    }

    /// <summary>An earlier release does not say whom it answers.</summary>
    public bool Owns(Outcome outcome) => outcome.Mark is null || outcome.Mark.Content == mark.Content;

    /// <summary>Whether the borrowed answer that the handler has got says the same as another.</summary>
    public bool HasSeen(Outcome outcome) => First?.Answer is { } seen
        && (seen.Result, seen.Refused, seen.Failed, seen.OutcomeCase)
        == (outcome.Result, outcome.Refused, outcome.Failed, outcome.OutcomeCase);
}
