using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;

namespace Raft.Simulation.Publishing;

/// <summary>Begins a subscription, or ends the one that is on.</summary>
internal sealed record Switch(int Number) : ICommand;

/// <summary>A viewer's message to itself, which does that.</summary>
internal sealed record FinishSwitch : ICommand;

/// <summary>Deletes a viewer.</summary>
internal sealed record Quit : ICommand;

internal sealed class ViewerState
{
    /// <summary>The numbers of the commands that have begun and ended its subscriptions, in turn.</summary>
    public List<int> Switches { get; set; } = [];

    public bool IsSwitching { get; set; }

    /// <summary>Whether an event has created it.</summary>
    public bool IsCreatedByEvent { get; set; }

    public List<string> Seen { get; set; } = [];

    public bool IsOn() => Switches.Count % 2 == 1;
}

/// <summary>
/// Publishes a mark before and after each change of its subscription, so the topic's own events show where that change is among
/// them. The viewer "north" subscribes to that topic implicitly, and "north.1" and "north.2" only explicitly.
/// </summary>
[ImplicitSubscription<Channel>]
internal sealed class Viewer : ReplicatedActor<ViewerState>, IActorSubscriber<Bulletin>, IActorSubscriber<Alert>
{
    /// <summary>Only faults make it fail, so it is never parked.</summary>
    public static RetryPolicy Retries { get; } =
        new() { MaxAttempts = 1000, FirstDelay = TimeSpan.FromMilliseconds(50), MaxDelay = TimeSpan.FromSeconds(1) };

    private ITopic<Bulletin> Topic => Context.Get<ITopic<Bulletin>>(ChannelOf(Context.Name));

    public static string NameOf(string channel, int number) => number == 0 ? channel : $"{channel}.{number}";

    public static string ChannelOf(string name) => name.Split('.')[0];

    public static bool IsImplicit(string name) => name == ChannelOf(name);

    public static bool WantsOnlyAlerts(string name) => name[^1] is '1' or '3';

    public static string MarkBefore(string name, int number) => Bulletin.TextOf(name, $"before {number}", isAlert: true);

    public static string MarkAfter(string name, int number) => Bulletin.TextOf(name, $"after {number}", isAlert: true);

    public async Task Handle(Switch order)
    {
        if (State.IsSwitching) throw new ActorRefusedException("It is switching.");
        State.IsSwitching = true;
        State.Switches.Add(order.Number);
        await Topic.PublishAsync(Bulletin.Of(MarkBefore(Context.Name, order.Number))).ConfigureAwait(true);
        Context.Tell<Viewer>(Context.Name, new FinishSwitch());
    }

    public async Task Handle(FinishSwitch _)
    {
        await (WantsOnlyAlerts(Context.Name) ? SwitchAsync<Alert>() : SwitchAsync<Bulletin>()).ConfigureAwait(true);
        State.IsSwitching = false;
        await Topic.PublishAsync(Bulletin.Of(MarkAfter(Context.Name, State.Switches[^1]))).ConfigureAwait(true);
    }

    /// <summary>The first event of a subscription may create its subscriber, so it waits for that one.</summary>
    public void Handle(Quit _)
    {
        var begun = State.Switches.Where((_, index) => index % 2 == 0).LastOrDefault();
        if (State.IsSwitching || !State.Seen.Contains(MarkAfter(Context.Name, begun)))
            throw new ActorRefusedException("It has not seen its subscription begin.");
        Context.Delete();
    }

    public Task OnEventAsync(Alert value) => OnEventAsync((Bulletin)value);

    public Task OnEventAsync(Bulletin value)
    {
        State.IsCreatedByEvent |= State.Switches.Count == 0;
        State.Seen.Add(value == Bulletin.Of(value.Text) ? value.Text : $"{value}");
        return Task.CompletedTask;
    }

    private Task SwitchAsync<TEvent>() =>
        State.IsOn() ? Context.SubscribeAsync<TEvent>(Topic) : Context.UnsubscribeAsync<TEvent>(Topic);
}
