using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

internal sealed record JournalState(string Text = "") : Trail;

/// <summary>An actor with a large state, of which a note changes little.</summary>
internal sealed class Journal(Office office) : ReplicatedActor<JournalState>
{
    public Receipt Handle(Note note, ActorContext context)
    {
        office.Audit?.OnSeen(note.SentBy, "the call of a handler");
        State = State with { Steps = State.Then(context, note.Number, note.Part) };
        return new Receipt(State.Stamp());
    }

    public Receipt Handle(Rewrite rewrite, ActorContext context)
    {
        var text = string.Concat(Enumerable.Range(0, rewrite.Length).Select(_ => (char)('a' + context.Random.Next(26))));
        State = new JournalState(text) { Steps = State.Then(context, rewrite.Number, Parts.Own) };
        return new Receipt(State.Stamp());
    }

    public async Task<Receipt> Handle(Look _)
    {
        await Task.Yield();
        return new Receipt(State.Stamp());
    }
}
