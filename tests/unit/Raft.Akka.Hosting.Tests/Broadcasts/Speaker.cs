using System.Text.Json.Serialization;

namespace Raft.Hosting.Tests.Broadcasts;

public sealed record Said(string Text);

public sealed record Tick : ICommand;

public sealed class Notes
{
    public List<string> Lines { get; init; } = [];
}

[JsonDerivedType(typeof(Circle), "circle")]
public record Figure;

public sealed record Circle(int Radius) : Figure;

public sealed record Square(int Side) : Figure;

public interface ISpeaker : IActor
{
    Task<int> Count();

    Task Fail();

    Task Shout(int messages, int length);

    Task StartTicking();

    Task Relay(string other);

    [Transaction]
    Task Together(string other, bool isUndone);

    Task SayThrough(bool isInjected);

    Task Listen();

    [ReadOnly]
    Task<int> Whisper();

    [ReadOnly]
    Task<int> WhisperThroughInjected();
}

public sealed class Speaker(IActorClient injected) : ReplicatedActor<int>, ISpeaker
{
    public const string Hall = "hall";

    public async Task<int> Count()
    {
        Say($"count {++State}");
        return State;
    }

    public async Task Fail()
    {
        Say("failed");
        throw new ActorRefusedException("No.");
    }

    public async Task Shout(int messages, int length)
    {
        for (var i = 0; i < messages; i++) Say(new string('x', length));
    }

    public async Task StartTicking() => Context.StartTimer("tick", TimeSpan.Zero, TimeSpan.FromMilliseconds(1), new Tick());

    public async Task Relay(string other)
    {
        Say($"relay {++State}");
        await Context.Get<ISpeaker>(other).Count();
    }

    public async Task Together(string other, bool isUndone)
    {
        await Context.Get<ISpeaker>(other).Count();
        Say("together");
        if (isUndone) throw new ActorRefusedException("No.");
    }

    public async Task SayThrough(bool isInjected) =>
        await (isInjected ? injected : Context.Actors).GetBroadcast<Said>(Hall).SendAsync(new Said("through"));

    public async Task Listen() => await Context.Actors.GetBroadcast<Said>(Hall).WatchAsync().StartAsync();

    public async Task<int> Whisper()
    {
        Say("whisper");
        return State;
    }

    public async Task<int> WhisperThroughInjected()
    {
        await injected.GetBroadcast<Said>(Hall).SendAsync(new Said("whisper"));
        return State;
    }

    /// <summary>Only a synchronous handler starts before the previous command is committed.</summary>
    public void Handle(Tick _) => Say($"tick {State}");

    private void Say(string text) => Context.GetBroadcast<Said>(Hall).Send(new Said(text));
}

/// <summary>Lets only its owner use a broadcast that is named after a user.</summary>
public sealed class OwnBroadcasts : IActorFilter
{
    public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
        message.Body is not BroadcastRequest request || !message.Name.StartsWith('@') ? proceed()
        : message.Name == "@bug" ? throw new InvalidOperationException("A secret.")
        : message.Name == $"@{RequestContext.Get("user")}" ? proceed()
        : throw new ActorRefusedException($"No {message.Method!.Name} of {request.MessageType}.");
}

internal static class Watches
{
    public static async Task<IBroadcastWatch<T>> StartedAsync<T>(this IActorClient actors, string name = Speaker.Hall)
        where T : notnull
    {
        var watch = actors.GetBroadcast<T>(name).WatchAsync();
        await watch.StartAsync();
        return watch;
    }

    public static Task SayAsync(this IActorClient actors, string text, string name = Speaker.Hall) =>
        actors.GetBroadcast<Said>(name).SendAsync(new Said(text));

    /// <summary>Returns all that was sent so far, which a last message marks.</summary>
    public static async Task<List<string>> EndAsync(this IBroadcastWatch<Said> watch, IActorClient actors)
    {
        await actors.SayAsync("end");
        var texts = new List<string>();
        await foreach (var said in watch)
        {
            if (said.Text == "end") break;
            texts.Add(said.Text);
        }

        return texts;
    }

    public static async Task ThrowsAsync<TException>(string why, Func<Task> call)
        where TException : Exception =>
        Assert.Contains(why, (await Assert.ThrowsAsync<TException>(call)).Message, StringComparison.Ordinal);
}
