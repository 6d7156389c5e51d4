using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>What a group knows of the slots that it has got from another, besides their actors.</summary>
public sealed class HandoffTests
{
    private const string Key = "Account/ann";

    private static readonly SlotSpan Moved = new() { First = 0, End = 100 };

    private readonly ActorStore _source = GroupOf(0);
    private readonly ActorStore _target = GroupOf(1);

    [Fact]
    public void A_message_that_the_source_has_received_is_a_repetition_in_the_target()
    {
        var message = new Call { Source = "2@cluster", Due = 7, Effect = ByteString.CopyFrom(new byte[16]) };
        _source.Received.IsNew(message);

        Move();

        Assert.NotNull(_target.AnswerToRepetition(message));
        Assert.Null(_target.AnswerToRepetition(new Call(message) { Due = 8 }));
    }

    [Fact]
    public void A_call_that_the_source_has_answered_gets_the_same_answer_from_the_target()
    {
        var call = new Call { CallId = ByteString.CopyFromUtf8("call"), Caller = new Caller { Source = "2@cluster", Term = 1 } };
        var answer = Outcomes.Done("42"u8.ToArray());
        _source.Calls.Add(call.CallId, answer.ToByteString(), TimeSpan.Zero, Key);

        Move();

        Assert.Equal(answer, _target.AnswerToRepetition(call));
    }

    [Fact]
    public void A_former_owner_that_the_source_has_shut_out_stays_shut_out()
    {
        Call From(int group) => new() { Caller = new Caller { Source = $"{group}@cluster" }, CallerSlot = 5 };
        _source.Calls.ShutOut(new Call(From(3)) { CallerSlots = Moved }, withFormerOwners: true);

        Move();

        Assert.True(_target.Calls.IsOfFormerOwner(From(2)));
        Assert.False(_target.Calls.IsOfFormerOwner(From(3)));
    }

    [Fact]
    public void The_target_learns_the_shapes_of_what_the_source_has_stored()
    {
        var shape = new StoredShape { Id = 7, Kind = "Account", Since = 1, IsAssumed = true };
        _source.Shapes.Record(shape);

        Move();

        Assert.Equal([shape], _target.Shapes.Stored);
    }

    [Fact]
    public void An_inbox_moves_in_its_order_even_if_its_actor_does_not_exist_yet()
    {
        InboxMessage[] messages =
        [
            new() { Id = ByteString.CopyFromUtf8("b"), Lane = "Account/bob", Status = InboxStatus.Retrying, Due = 7 },
            new() { Id = ByteString.CopyFromUtf8("a"), Lane = "Account/bob" },
        ];
        foreach (var message in messages) _source.Inboxes.Apply(Key, new InboxChange { Kept = message });

        Move();

        Assert.Equal(messages, _target.Inboxes.Of(Key).All);
        Assert.Equal((7, Key), _target.Actors.Due.All.Select(due => (due.Due, due.Key)).Single());
        Assert.Equal((0, 0), (_source.Inboxes.Bytes, _source.Actors.Due.All.Count()));
    }

    [Fact]
    public void The_next_message_of_a_sender_that_has_moved_waits_for_its_last_one_in_the_source()
    {
        static Effect Message(string from, string to) => new(
            Guid.NewGuid(),
            TimeSpan.Zero,
            new ActorEffect { Call = new Call { Sender = from, Kind = "Account", Name = to } }.ToByteArray());
        Effect[] undelivered = [Message(Key, "bob"), Message(Key, "bob"), Message("Account/stays", "bob")];
        _source.RaiseFormat(Formats.Inboxes);

        var barrier = Assert.Single(Move(undelivered));

        Assert.Equal(Lanes.InOutbox(Message(Key, "bob"))!.Value with { IsBarrier = true }, Lanes.InOutbox(barrier));
        Assert.Equal(
            new EarlierEffect { Group = 0, Id = ActorKey.Bytes(undelivered[1].Id) },
            ActorEffect.Parser.ParseFrom(barrier.Payload.Span).Call.Barrier);
    }

    [Fact]
    public void Slots_that_come_in_parts_arrive_with_the_last_one_although_parts_are_repeated_or_early()
    {
        Detach();
        var data = _source.Slots.HandoffData;
        (int, bool) Send(int offset, int end)
        {
            var bytes = ByteString.CopyFrom(data.Span[offset..end]);
            var part = new HandoffPart { Slots = Moved, Length = data.Length, Offset = offset, Bytes = bytes };
            var outcome = new MoveApplier(_target).Apply(new CommandContext(new LogIndex(1)), new MoveStep { Part = part });
            return (HandoffReceipt.Parser.ParseFrom(outcome.Result).Received, _target.Slots.HasArrived(Moved.First));
        }

        Assert.Equal(
            [(1, false), (1, false), (1, false), (2, false), (data.Length, true)],
            [Send(0, 1), Send(0, 1), Send(2, data.Length), Send(1, 2), Send(2, data.Length)]);
    }

    [Fact]
    public void A_target_that_has_lost_an_arrival_gets_the_slots_without_their_actors()
    {
        Move();
        _source.Slots.OnFinished(Moved);
        var recovered = GroupOf(1);

        var (group, step) = Assert.NotNull(SlotRepair.Next(firstGroups: 1, [_source.OwnSlots, recovered.OwnSlots]));
        new MoveApplier(recovered).Apply(new CommandContext(new LogIndex(1)), step);

        Assert.Equal((1, _target.OwnSlots), (group, recovered.OwnSlots));
        Assert.Null(SlotRepair.Next(firstGroups: 1, [_source.OwnSlots, recovered.OwnSlots]));
    }

    [Fact]
    public void A_source_that_has_lost_a_handoff_is_asked_for_exactly_those_slots()
    {
        Move();

        var (group, step) = Assert.NotNull(SlotRepair.Next(firstGroups: 1, [GroupOf(0).OwnSlots, _target.OwnSlots]));

        Assert.Equal((0, new BeginHandoff { Target = 1, Forgotten = Moved }), (group, step.Begin));
    }

    private static ActorStore GroupOf(int number)
    {
        var catalog = new ActorCatalog([], new JsonRaftCodec(JsonSerializerOptions.Default), groups: 1, version: 1);
        var store = new ActorStore(catalog, new RecentCommands(max: 0, () => TimeSpan.Zero));
        store.Begin(groups: 1, version: 1);
        store.Slots.Prepare(number);
        return store;
    }

    private CommandContext Detach(params Effect[] undelivered)
    {
        var outbox = new Outbox();
        outbox.Restore(undelivered, isFirst: true);
        var context = new CommandContext(new LogIndex(1)) { Outbox = outbox };
        var detached = new DetachedSlots { Move = new SlotMove { Slots = Moved, Target = 1 }, Keys = { Key }, Slots = { 5 } };
        new MoveApplier(_source).Detach(context, detached);
        return context;
    }

    /// <returns>What the target emits.</returns>
    private IReadOnlyList<Effect> Move(params Effect[] undelivered)
    {
        var context = Detach(undelivered);
        var part =
            new HandoffPart { Slots = Moved, Length = _source.Slots.HandoffData.Length, Bytes = _source.Slots.HandoffData };
        new MoveApplier(_target).Apply(context, new MoveStep { Part = part });
        return context.Emitted;
    }
}
