using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>What a group knows of the slots that it has got from another, besides their actors.</summary>
public sealed class CargoTests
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
        _source.Calls.ShutOutFormerOwners(new Call(From(3)) { CallerSlots = Moved });

        Move();

        Assert.True(_target.Calls.IsOfFormerOwner(From(2)));
        Assert.False(_target.Calls.IsOfFormerOwner(From(3)));
    }

    private static ActorStore GroupOf(int number)
    {
        var catalog = new ActorCatalog([], new JsonRaftCodec(JsonSerializerOptions.Default), groups: 1, version: 1);
        var store = new ActorStore(catalog, new RecentCommands(max: 0, () => TimeSpan.Zero));
        store.Begin(groups: 1, version: 1);
        store.Slots.Prepare(number);
        return store;
    }

    private void Move()
    {
        var context = new CommandContext(new LogIndex(1));
        var cut = new Cut { Move = new SlotMove { Slots = Moved, Target = 1 }, Keys = { Key }, Slots = { 5 } };
        new MoveApplier(_source).Cut(context, cut);
        var part = new CargoPart { Slots = Moved, Length = _source.Slots.Cargo.Length, Bytes = _source.Slots.Cargo };
        new MoveApplier(_target).Apply(context, new MoveStep { Part = part });
    }
}
