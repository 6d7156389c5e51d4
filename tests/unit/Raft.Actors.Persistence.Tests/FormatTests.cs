using System.Buffers;
using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.State;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;
using Record = Raft.Actors.Persistence.Protocol.Record;

namespace Raft.Actors.Persistence.Tests;

/// <summary>
/// What a release has stored or sent keeps its meaning. <c>golden.txt</c> has the snapshot after <see cref="Stored"/>, and then
/// one line per sample, in order. Lines are added; a released one never changes.
/// </summary>
public sealed class FormatTests
{
    private static readonly ByteString Data = ByteString.CopyFromUtf8("data");

    private static readonly Event Added = new()
    {
        SequenceNr = 2,
        Timestamp = 3,
        Writer = "writer",
        Manifest = "adapter",
        Tags = { "red", "blue" },
        Payload = new() { Serializer = 4, Manifest = "type", Data = Data },
    };

    private static readonly Snapshot Saved = new()
    {
        Timestamp = 5,
        Payload = new() { Serializer = 6, Upload = new() { Id = "taken", Parts = 1 } },
    };

    private static readonly SnapshotCriteria Criteria =
        new() { PersistenceId = "b", MinSequenceNr = 1, MaxSequenceNr = 2, MinTimestamp = 3, MaxTimestamp = 4 };

    private static readonly Row Row = new() { Id = 1, Owner = "a", Number = 2, Body = Data };

    /// <summary>It leaves a row in each table, a floor and a pending upload.</summary>
    private static readonly Command Stored = new()
    {
        Operations =
        {
            new Operation { Open = 2 },
            new Operation { Append = new() { PersistenceId = "a", After = 1, Through = 3, Events = { Added } } },
            new Operation { Part = new() { Upload = "taken", Number = 1, Data = Data } },
            new Operation { Part = new() { Upload = "pending", Number = 1, Data = Data } },
            new Operation { SaveSnapshot = new() { PersistenceId = "a", SequenceNr = 2, Snapshot = Saved } },
            new Operation { UploadedAppend = new() { Id = "missing", Parts = 2 } },
            new Operation { DeleteEvents = new() { PersistenceId = "a", To = 1 } },
            new Operation { DeleteSnapshots = Criteria },
        },
    };

    private static readonly IMessage[] Samples =
    [
        Stored,
        new Results
        {
            Operations =
            {
                new[] { Outcome.Invalid, Outcome.Done, Outcome.Unfinished, Outcome.Conflict, Outcome.PartsMissing }
                    .Select(outcome => new Result { Outcome = outcome, Value = 7 }),
            },
        },
        new Request { Read = new() { Selection = Selection.AllEvents, After = 1, To = 2, Max = 3, Waits = true, Last = 4 } },
        new Request { Read = new() { Selection = Selection.ByPersistenceId, Name = "a" } },
        new Request { Read = new() { Selection = Selection.ByTag, Name = "red" } },
        new Request { Read = new() { Selection = Selection.PersistenceIds } },
        new Request { Snapshot = Criteria },
        new Request { Part = new() { Upload = "taken", Number = 1 } },
        new Page { Rows = { Row }, Position = 3, End = 4 },
        new Floor { SequenceNr = 3 },
        new Record { Table = 1, Row = Row },
        new Record
        {
            Header = new() { Groups = 2, Index = 3, LastIds = { 4, 5 }, Uploads = { new PendingUpload { Id = "u", Time = 6 } } },
        },
        new Event { IsImported = true },
        new Snapshot { IsImported = true },
    ];

    private static readonly string[] Golden =
        File.ReadAllLines(Repository.PathOf("tests/unit/Raft.Actors.Persistence.Tests/golden.txt"));

    [Fact]
    public void Every_sample_is_encoded_to_its_golden_bytes()
    {
        string[] lines = [.. Samples.Select(sample => Line(sample.Descriptor.Name, sample.ToByteArray()))];

        Assert.True(lines.SequenceEqual(Golden.Skip(1)), $"The samples are encoded to\n{string.Join('\n', lines)}");
    }

    [Fact]
    public void Every_field_has_golden_bytes() => Assert.Empty(
        PersistenceReflection.Descriptor.MessageTypes.SelectMany(type => type.Fields.InDeclarationOrder())
            .Except(Samples.SelectMany(FieldsSetIn)).Select(field => field.FullName));

    [Fact]
    public void The_stored_command_leads_to_the_golden_snapshot()
    {
        var machine = new PersistenceMachine();

        machine.Apply(new CommandContext(new LogIndex(9), time: TimeSpan.FromTicks(8)), Stored.ToByteArray());

        var line = SnapshotOf(machine);
        Assert.True(line == Golden[0], $"The snapshot is\n{line}");
    }

    [Fact]
    public void The_golden_snapshot_is_restored_whole()
    {
        var machine = new PersistenceMachine();
        var bytes = new ReadOnlySequence<byte>(Convert.FromHexString(Golden[0].Split(' ')[1]));

        machine.RestoreNext(ref bytes, isFirst: true, isLast: true);

        var tagged = new Request { Read = new() { Selection = Selection.ByTag, Name = "blue", To = long.MaxValue } };
        var row = Assert.Single(Page.Parser.ParseFrom(machine.Query(tagged.ToByteArray()).Span).Rows);
        Assert.Equal(Added, Event.Parser.ParseFrom(row.Body));
        Assert.Equal(Golden[0], SnapshotOf(machine));
    }

    [Theory]
    [InlineData("a", 256, 31)]
    [InlineData("cart-17", 7, 0)]
    [InlineData("größe", 100, 44)]
    public void A_persistence_id_stays_in_its_group(string id, int groups, int expected) =>
        Assert.Equal(expected, PersistenceGroups.NumberOf(id, groups));

    private static string Line(string name, ReadOnlySpan<byte> bytes) => $"{name} {Convert.ToHexString(bytes)}";

    private static string SnapshotOf(PersistenceMachine machine)
    {
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)machine).TakeSnapshot(snapshot);
        return Line("State", snapshot.WrittenSpan);
    }

    private static IEnumerable<FieldDescriptor> FieldsSetIn(IMessage message) =>
        from field in message.Descriptor.Fields.InDeclarationOrder()
        let value = field.Accessor.GetValue(message)
        let values = value is IList list ? list.Cast<object>().ToArray() : [value]
        let unset = field.Accessor.GetValue(message.Descriptor.Parser.ParseFrom([]))
        where values.Any(one => !Equals(one, unset))
        from set in values.OfType<IMessage>().SelectMany(FieldsSetIn).Append(field)
        select set;
}
