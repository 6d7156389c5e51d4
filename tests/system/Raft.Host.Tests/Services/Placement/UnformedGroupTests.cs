using Raft.Actors.Catalog;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>A process is lost after the planner has chosen it for a new group, and before that group has had a leader.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class UnformedGroupTests
{
    private const string Late = "late";

    [Fact]
    public async Task The_status_says_to_start_the_process_and_an_empty_folder_is_enough()
    {
        await using var fleet = new Fleet { Tills = tills => (tills.Groups, tills.MaxGroups) = (1, 1) };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(_ => true);
        await fleet.StopAsync();
        Directory.Delete(fleet.FolderOf(3), recursive: true);
        fleet.Group = (Late, () => new KeyValueStore());
        await fleet.StartAsync(1, 2);
        var planner = fleet[1].Cataloged!.Context;
        var kind = planner.Process.OfProgram.Single(entry => entry.Name == Late).Kind;
        var create = new CreateGroup(Late, kind, [fleet.MemberOf(1), fleet.MemberOf(2), fleet.MemberOf(3)], int.MaxValue);
        await planner.SendAsync(new CatalogCommand { Create = create with { IsPlaced = true, IsOfProgram = true } });

        var seen = await Eventually.GetAsync(
            () => fleet[1].Placement!.GetStatusAsync(), status => status.Groups.Any(group => group.Name == Late));

        Assert.Contains(
            seen.Groups.Single(group => group.Name == Late).Problems,
            problem => problem.Contains($"an empty folder as {fleet.MemberOf(3)}", StringComparison.Ordinal));
        await fleet.StartAsync(3);
        await fleet.SettlesAsync(status => status.Groups.Any(group => group.Name == Late));
    }
}
