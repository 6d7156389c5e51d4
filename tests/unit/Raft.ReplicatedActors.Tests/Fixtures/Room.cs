namespace Raft.ReplicatedActors.Tests.Fixtures;

public interface IRoomEvent;

public sealed record LineSaid(string Text) : IRoomEvent;

[StoredName("Shut")]
public sealed record RoomClosed : IRoomEvent;

public sealed record LinesCounted(int Lines);

public sealed record SayLine(string Text, bool ThenFails = false) : ICommand<int>;

public sealed record Forward(string To, string Text) : ICommand;

public sealed record Relay(string To, string Text) : ICommand<int>;

[FreesSpace]
public sealed record CloseRoom : ICommand;

public sealed record CountLines : IQuery<int>;

public sealed record RoomState(int Lines = 0, string Last = "");

/// <summary>A chat room. Only its nodes have the doorman.</summary>
public sealed class Room(Doorman doorman) : ReplicatedActor<RoomState>
{
    public int Handle(SayLine say, ActorContext context)
    {
        State = new RoomState(State.Lines + 1, say.Text);
        context.Publish(new LineSaid(doorman.Check(say.Text)));
        context.Publish(new LinesCounted(State.Lines));
        return say.ThenFails ? throw new ActorRefusedException("No.") : State.Lines;
    }

    public void Handle(Forward forward, ActorContext context) => context.Tell<Room>(forward.To, new SayLine(forward.Text));

    public Task<int> Handle(Relay relay, ActorContext context) => context.Get<Room>(relay.To).AskAsync(new SayLine(relay.Text));

    public void Handle(CloseRoom close, ActorContext context)
    {
        context.Publish(new RoomClosed());
        context.Delete();
    }

    public int Handle(CountLines count) => State.Lines;
}

public sealed class Doorman
{
    public string Check(string text) => text;
}
