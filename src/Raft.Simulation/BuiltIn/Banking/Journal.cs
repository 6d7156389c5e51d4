using System.Text.Json.Serialization;
using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

internal sealed record JournalState(string Text = "") : Trail
{
    /// <summary>Only queries add to it, which they may because it is not stored. It must always be found empty.</summary>
    [JsonIgnore]
    public List<int> Bookmarks { get; init; } = [];
}

/// <summary>An actor with a large state, of which a note changes little.</summary>
internal sealed class Journal(Office office) : ReplicatedActor<JournalState>
{
    public Receipt Handle(Note note, ActorContext context)
    {
        office.Audit?.OnSeen(note.SentBy, "the call of a handler");
        office.Audit?.OnOpened(State);
        State = State with { Steps = State.Then(context, note.Number, note.Part) };
        return new Receipt(State.Stamp());
    }

    /// <summary>The callee of a handler that is retried has itself awaited a call before it fails.</summary>
    public async Task Handle(Countersign sign, ActorContext context)
    {
        var (number, part) = (sign.Mail.Number, sign.Mail.Part());
        await context.Get<Journal>(sign.Witness).AskAsync(new Note(number, $"witness of {part}", SentBy: 0)).ConfigureAwait(true);
        office.Mail?.OnCountersigning(sign.Mail);
        State = State with { Steps = State.Then(context, number, $"signature of {part}") };
    }

    public Receipt Handle(Rewrite rewrite, ActorContext context)
    {
        var text = string.Concat(Enumerable.Range(0, rewrite.Length).Select(_ => (char)('a' + context.Random.Next(26))));
        State = new JournalState(text) { Steps = State.Then(context, rewrite.Number, Parts.Own) };
        return new Receipt(State.Stamp());
    }

    public async Task<Receipt> Handle(Look _)
    {
        office.Audit?.OnOpened(State);
        State.Bookmarks.Add(State.Stamp());
        await Task.Yield();
        return new Receipt(State.Stamp());
    }
}
