using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Docs.Tests.Samples;

internal static class Operations
{
    public static async Task OfAllGroupsAsync(RaftGroups groups, Stream file)
    {
        foreach (var finding in await groups.DiagnoseAsync()) Console.WriteLine(finding.What);
        await (await groups.OpenBackupAsync()).CopyToAsync(file);
        await groups.ChangeMembersAsync(MembersChange.Add(new NodeId("n4")));
    }
}
