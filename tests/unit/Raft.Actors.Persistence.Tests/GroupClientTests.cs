using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class GroupClientTests
{
    private static readonly Operation Write = new() { Append = new Append { PersistenceId = "cart", Through = 1 } };

    [Fact]
    public async Task A_write_that_an_overloaded_group_has_refused_is_repeated()
    {
        using var group = new FailingOnce(new OverloadedException("Too many commands wait."));

        await new GroupClient(() => group) { OverloadPause = TimeSpan.Zero }.SendAsync(Write, default);

        Assert.Equal(2, group.Proposals);
    }

    [Fact]
    public async Task A_write_that_may_have_been_stored_is_not_repeated()
    {
        using var group = new FailingOnce(new OutcomeUnknownException("No answer came."));

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => new GroupClient(() => group).SendAsync(Write, default));

        Assert.Equal(1, group.Proposals);
    }

    private sealed class FailingOnce(Exception failure) : IRaftClient
    {
        public int Proposals { get; private set; }

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
            ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) => ++Proposals == 1
            ? throw failure
            : Task.FromResult(new Applied<ReadOnlyMemory<byte>>(
                LogIndex.Zero, Term.Zero, new Results { Operations = { new Result() } }.ToByteArray()));

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
            ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
            ReadOnlyMemory<byte> query,
            ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        public void Dispose()
        {
        }
    }
}
