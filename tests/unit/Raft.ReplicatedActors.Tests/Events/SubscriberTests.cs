using Raft.ReplicatedActors.Tests.Deciding;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Events;

/// <summary>What a subscriber and its publisher store about each other.</summary>
public sealed class SubscriberTests : WorkerTests
{
    /// <summary>During a deploy, the subscriber's group may have a newer build than the topic's.</summary>
    [Fact]
    public void A_topic_takes_no_subscription_whose_handler_its_build_lacks()
    {
        using var bank = Scripts.NewBank(actors => actors.Add<News>());
        var change = new ChangeSubscription(typeof(string).FullName!, IsOn: true, Id: 1);
        var subscribe = Script(async (_, context) => $"{await context.Get<News>("all").AskAsync(change)}");

        var call = bank.Actors.Get<Worker>("ann").AskAsync(new Work(subscribe));

        Assert.Contains(
            "In this build, Worker/ann does not subscribe to System.String.",
            Thrown<ActorFailedException>(call),
            StringComparison.Ordinal);
    }

    /// <summary>Such a note counts towards the limit of an actor's reminders.</summary>
    [Fact]
    public void A_subscriber_that_has_left_a_publisher_keeps_no_note_of_it()
    {
        int NotesAfter(bool isOn)
        {
            Now(WorkAsync("ann", (state, context) =>
            {
                context.Add(new ChangePublishers(typeof(Worker), "bob", "Posted", isOn, Id: 1));
                return Task.FromResult($"{++state.Count}");
            }));
            var reminders = Bank.Machine.Store.Actors.Find("Worker/ann")?.Reminders ?? [];
            return reminders.Count(one => one.Dated?.Publisher == "Worker/bob");
        }

        Assert.Equal((1, 0), (NotesAfter(isOn: true), NotesAfter(isOn: false)));
    }

    public sealed class News : Topic<string>;
}
