using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A process that has neither the option <c>Groups</c> nor data, and the first group of its service.</summary>
public sealed class GroupCountInquiryTests : IDisposable
{
    private readonly ActorCatalog _catalog = new ReplicatedActorsOptions().Add<Account>().ToCatalog(learnsGroups: true);
    private readonly FirstGroup _first = new();

    public void Dispose() => _first.Dispose();

    [Theory]
    [InlineData(0, false, 1)]
    [InlineData(0, true, 4)]
    [InlineData(1, true, 1)]
    [InlineData(4, false, 4)]
    public async Task Only_a_service_without_any_data_gets_one_group(int stored, bool hasFurtherGroups, int learned)
    {
        _first.Groups = stored;

        await new GroupCountInquiry(_catalog, _first, _ => Task.FromResult(hasFurtherGroups)).LearnAsync(default);

        Assert.Equal((learned, learned), (_catalog.Groups, _first.Groups));
    }

    [Fact]
    public async Task A_process_that_begins_the_service_a_moment_earlier_decides()
    {
        await new GroupCountInquiry(_catalog, _first, _ => Task.FromResult((_first.Groups = 4) == 0)).LearnAsync(default);

        Assert.Equal((4, false), (_catalog.Groups, _catalog.Count.Mismatch.IsCompleted));
    }

    [Fact]
    public async Task A_leader_that_is_too_old_to_say_has_the_former_default()
    {
        _first.RefusesQueries = true;

        await new GroupCountInquiry(_catalog, _first, _ => Task.FromResult(false)).LearnAsync(default);

        Assert.Equal((4, 4), (_catalog.Groups, _first.Groups));
    }

    [Fact]
    public async Task Any_other_number_must_be_set()
    {
        _first.Groups = 8;

        await new GroupCountInquiry(_catalog, _first, _ => Task.FromResult(false)).LearnAsync(default);

        Assert.Contains("set Groups to 8", await _catalog.Count.Mismatch, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_call_goes_to_the_group_that_the_learned_number_gives_its_actor()
    {
        using var other = new FirstGroup { Groups = _first.Groups = 4 };
        var name = Enumerable.Range(0, 99).Select(i => $"{i}")
            .First(one => Slot.FirstOwnerOf(Slot.Of(ActorKey.Of(nameof(Account), one), 4)) > 0);
        using var meter = new CallMeter(_catalog, ["bank-0"], "n1", () => TimeSpan.Zero);
        var router = new Router(_catalog.Count, group => group == 0 ? _first : other, Routers.NoWait);
        _catalog.Count.Learn = new GroupCountInquiry(_catalog, _first, _ => Task.FromResult(false)).LearnAsync;

        await new ActorClient(_catalog, router, meter, _catalog.Count).Get<Account>(name).AskAsync(new Deposit(5));

        Assert.Equal((0, 1), (_first.Calls, other.Calls));
    }

    /// <summary>Like a real group, it takes its number from its first command.</summary>
    private sealed class FirstGroup : IRaftClient
    {
        public int Groups { get; set; }

        public bool RefusesQueries { get; set; }

        public int Calls { get; private set; }

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
        {
            var parsed = ActorCommand.Parser.ParseFrom(command.Span);
            if (Groups == 0) Groups = parsed.Groups;
            if (parsed.Call is not null) Calls++;
            var outcome = parsed.Groups == Groups ? Outcomes.Done("5"u8.ToArray()) : Outcomes.Refused("Another number.");
            return Task.FromResult(new Applied<ReadOnlyMemory<byte>>(default, default, outcome.ToByteArray()));
        }

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
            ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
            ProposeAsync(command, cancellationToken);

        public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) => RefusesQueries
            ? throw new RequestRefusedException("The query is empty, or of a newer version.")
            : Task.FromResult(new Answered<ReadOnlyMemory<byte>>(default, new ActorLocation { Groups = Groups }.ToByteArray()));

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => default;
    }
}
