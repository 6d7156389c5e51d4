using Akka.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>Only a leader adds a node, and after some changes it may be a member that the node has never heard of.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class UnknownLeaderTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly string[] _members = JournalService.Members(3);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_blank_node_that_knows_only_a_follower_joins()
    {
        await using var n1 = await StartAsync(1);
        await using var n2 = await LeadAsync(n1);

        await using var n3 = await StartAsync(3);

        await n3.UntilAsync("a", status => status.Members.Count == 3);
    }

    [Fact]
    public async Task A_removed_node_that_knows_only_a_follower_can_be_added_again()
    {
        await using var n1 = await StartAsync(1);
        await using (var first = await StartAsync(3))
        {
            await n1.UntilAsync("a", status => status.Members.Count == 2 && !status.IsChangingMembers);

            // With two voters, one slow answer of the new member makes the leader step down until the next election.
            await Eventually.TrueAsync(async () =>
                await Record.ExceptionAsync(() => ChangeAsync(n1, MembersChange.Remove(new NodeId("n3"))))
                    is null or MembersRefusedException { Refusal: MembersRefusal.Invalid });
            await n1.UntilAsync("a", status => status.Members.Count == 1 && !status.IsChangingMembers);
        }

        await using var n2 = await LeadAsync(n1);
        await using var n3 = await StartAsync(3);

        // If it has missed its removal, it joins by itself.
        await Eventually.TrueAsync(async () =>
            await Record.ExceptionAsync(() => ChangeAsync(n2, MembersChange.Add(new NodeId("n3"))))
                is null or MembersRefusedException { Refusal: MembersRefusal.Invalid });
        await n3.UntilAsync("a", status => status.Members.Count == 3);
    }

    private static async Task ChangeAsync(JournalService service, MembersChange change) =>
        await (await service.GroupAsync("a")).ChangeMembersAsync(change, JournalService.Patience);

    /// <summary>Starts n2, and makes it the leader.</summary>
    private async Task<JournalService> LeadAsync(JournalService n1)
    {
        var n2 = await StartAsync(2);
        await n1.UntilAsync("a", status => status.Members.Count == 2 && !status.IsChangingMembers);
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(async () =>
            await (await n1.GroupAsync("a")).TransferLeadershipAsync(new NodeId("n2"), JournalService.Patience)) is null);
        return n2;
    }

    /// <summary>Each node knows n1 and itself.</summary>
    private Task<JournalService> StartAsync(int number) => JournalService.StartAsync(akka => akka
        .AddHocon("raft { join = on, balance-interval = 0s }", HoconAddMode.Prepend)
        .WithSqliteJournal(_root.File($"n{number}"))
        .WithRaft<KeyValueStore>("a", raft =>
            (raft.NodeId, raft.Members) = ($"n{number}", [.. new[] { _members[0], _members[number - 1] }.Distinct()])));
}
