using System.Buffers;
using Google.Protobuf;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>The bytes are those of db5aba17, whose key-value store had the tokens.</summary>
public sealed class ProgramStoreTests
{
    private const string Snapshot =
        "0C000000220A0A016110011A01072002" + "070000002A0508041A0161" + "080000000A016B1201761805";

    /// <summary>Creates the tokens a and b, revokes b, records a request of a, and puts k.</summary>
    private static readonly string[] Log =
        ["1A0A0A016110011A01072002", "1A030A0162", "220162", "2A031A0161", "0A060A016B120176"];

    [Fact]
    public void A_log_of_the_release_gives_its_snapshot()
    {
        var store = new KeyValueStore { IsOfProgram = true };

        Assert.All(Apply(store), outcome => Assert.Equal(WriteOutcome.Done, outcome));
        Assert.Equal(Snapshot, SnapshotOf(store));
    }

    [Fact]
    public void A_snapshot_that_is_split_anywhere_replaces_tokens_and_keys()
    {
        var bytes = Convert.FromHexString(Snapshot);
        for (var split = 0; split <= bytes.Length; split++)
        {
            var store = new KeyValueStore { IsOfProgram = true };
            store.Apply(new CommandContext(new LogIndex(1)), Convert.FromHexString(Log[1]));
            var part = new ReadOnlySequence<byte>(bytes, 0, split);
            store.RestoreNext(ref part, isFirst: true, isLast: false);
            part = new ReadOnlySequence<byte>([.. part.ToArray(), .. bytes[split..]]);
            store.RestoreNext(ref part, isFirst: false, isLast: true);

            Assert.Equal(Snapshot, SnapshotOf(store));
        }
    }

    [Fact]
    public void A_service_finds_the_keys_in_a_log_and_in_a_snapshot_of_the_program()
    {
        KeyValueStore replayed = new(), restored = new();

        var outcomes = Apply(replayed);
        ((IStateMachine)restored).Restore(new ReadOnlySequence<byte>(Convert.FromHexString(Snapshot)));

        Assert.Equal([.. Enumerable.Repeat(WriteOutcome.Invalid, 4), WriteOutcome.Done], outcomes);
        Assert.All([replayed, restored], store => Assert.Equal("080000000A016B1201761805", SnapshotOf(store)));
    }

    [Fact]
    public void Only_the_write_of_a_key_needs_space() =>
        Assert.Equal(
            [Log[^1]], Log.Where(command => new KeyValueStore { IsOfProgram = true }.NeedsSpace(Convert.FromHexString(command))));

    [Fact]
    public void The_log_names_the_commands_of_the_program() => Assert.Equal(
        ["create a token", "create a token", "revoke a token", "audit record", "put k (1 byte)"],
        Log.Select(command => KeyValueDescription.Of(Convert.FromHexString(command))));

    [Theory]
    [InlineData(long.MinValue)]
    [InlineData(long.MaxValue)]
    public void A_token_with_an_impossible_time_has_an_owner(long time) =>
        Assert.NotNull(Caller.Of(new Token { ExpiringHash = ByteString.CopyFrom(1), ExpiresAt = time }).ExpiresAt);

    /// <summary>A leader of db5aba17 appends the command without a mark, and its replica rejects a token of this size.</summary>
    [Fact]
    public void A_token_with_long_prefixes_exists_only_from_a_version_that_the_release_lacks()
    {
        KeyValueStore store = new() { IsOfProgram = true }, restored = new() { IsOfProgram = true };
        var token = new Token { Name = "a", Prefixes = { new string('p', 256) } };
        var command = new AccessCommand { CreateToken = token }.ToByteArray();
        var context = new CommandContext(new LogIndex(1));

        store.Apply(context, command);
        Assert.Empty(SnapshotOf(store));
        var versions = Capabilities.Of(store).Versions!;
        store.Apply(context, versions.Mark(command, versions.WishOf(command)));
        ((IStateMachine)restored).Restore(new ReadOnlySequence<byte>(Convert.FromHexString(SnapshotOf(store))));

        var tokens = restored.Query(new AccessQuery { Tokens = true }.ToByteArray());
        Assert.Equal(1, Capabilities.Of(restored).Versions!.Current());
        Assert.Equal(token, Assert.Single(TokenList.Parser.ParseFrom(tokens.Span).Tokens));
        Assert.All(Log, former => Assert.Equal(default, versions.WishOf(Convert.FromHexString(former))));
    }

    /// <summary>A leader of a8431fab appends the command without a mark, and its replica skips it.</summary>
    [Fact]
    public void A_service_has_tokens_only_from_a_version_that_the_releases_lack()
    {
        KeyValueStore store = new(), restored = new();
        var command = new Command { Access = ByteString.CopyFrom(Convert.FromHexString(Log[0])) }.ToByteArray();
        var (context, versions) = (new CommandContext(new LogIndex(1)), Capabilities.Of(store).Versions!);
        var query = new AccessQuery { Tokens = true }.ToByteArray();

        store.Apply(context, versions.Mark(command, StoreVersions.Coordinates));
        Assert.True(store.Query(query).IsEmpty);
        store.Apply(context, versions.Mark(command, versions.WishOf(command)));
        ((IStateMachine)restored).Restore(new ReadOnlySequence<byte>(Convert.FromHexString(SnapshotOf(store))));

        Assert.Equal("a", Assert.Single(TokenList.Parser.ParseFrom(restored.Query(query).Span).Tokens).Name);
        Assert.False(store.NeedsSpace(command));
    }

    private static WriteOutcome[] Apply(KeyValueStore store) =>
    [
        .. Log.Select((command, i) => store.Apply(new CommandContext(new LogIndex(i + 1)), Convert.FromHexString(command)))
            .Select(result => (WriteOutcome)WriteResult.Parser.ParseFrom(result.Span).Outcome),
    ];

    private static string SnapshotOf(KeyValueStore store)
    {
        var bytes = new ArrayBufferWriter<byte>();
        ((IStateMachine)store).TakeSnapshot(bytes);
        return Convert.ToHexString(bytes.WrittenSpan);
    }
}
