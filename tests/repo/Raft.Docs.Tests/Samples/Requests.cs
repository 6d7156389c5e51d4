using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Seats.Domain;

namespace Raft.Docs.Tests.Samples;

/// <summary>The commands, queries and watches of docs/embed.md.</summary>
internal abstract class Requests(CancellationToken stop)
{
    public async Task SendAsync(IRaftClient raftClient, RaftGroup group, SeatCommand command, GetShow query)
    {
        var codec = new JsonRaftCodec(SeatJson.Default);
        var client = new RaftClient<SeatCommand, SeatResult, GetShow, ShowState?>(raftClient, codec);
        var key = IdempotencyKey.Parse("order 4711");          // optional
        var applied = await client.ProposeAsync(command, key);
        var again = await client.ProposeAsync(command, key);   // the same result; applied once
        var answer = await client.QueryAsync(query);
        var watch = group.Changes.WatchPrefix("show/", after: new ChangePosition(answer.AppliedIndex));
        await foreach (var change in watch.WithCancellation(stop)) Refresh(change.Topic, change.Value);
    }

    protected abstract void Refresh(string topic, ReadOnlyMemory<byte>? value);
}
