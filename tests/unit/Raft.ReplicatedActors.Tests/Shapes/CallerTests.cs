using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

/// <summary>A caller and a leader of different builds, as in a rolling deployment.</summary>
public sealed class CallerTests : IDisposable
{
    private static readonly IdempotencyKey Key = new("choice");

    private readonly Bank _leader = new(actors => actors.Add<ShiftedCustomer>(), decides: true);
    private readonly Bank _caller;

    public CallerTests() => _caller = new(actors => actors.Add<FirstCustomer>(), groups: [_leader]);

    private ActorHandle<FirstCustomer> Ann => _caller.Actors.Get<FirstCustomer>("ann");

    [Fact]
    public async Task A_command_with_a_key_fails_if_it_would_be_misread()
    {
        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => Ann.TellAsync(new Choose(Plan.Banned), Key));

        Assert.Contains("has stored Banned as 2", failure.Message);
        Assert.Empty(_leader.Machine.Actors);
    }

    [Fact]
    public async Task The_bytes_to_which_a_key_belongs_have_no_shape()
    {
        await Ann.TellAsync(new Choose(Plan.Free), Key);

        var call = Entries.ParseCommand(_leader.LastKeyed)!.Call;
        Assert.Equal(new Call { Kind = "Customer", Name = "ann", Type = "Choose", Message = call.Message }, call);
    }

    public void Dispose()
    {
        _caller.Dispose();
        _leader.Dispose();
    }
}
