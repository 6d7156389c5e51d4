using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Placement;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>How the groups continue that have lost their majority.</summary>
internal sealed record RecoveryAnswer(
    [property: Description("Identifies these groups and survivors, for `recoverGroups`.")] string Plan,
    [property: Description("The groups that are recovered, the system group first.")] IReadOnlyList<SurvivorAnswer> Groups,
    [property: Description("The groups that have no replica left. They stay down.")] IReadOnlyList<string> WithoutReplica)
{
    public static RecoveryAnswer Of(RecoveryPlan plan)
    {
        var choices = string.Join(' ', plan.Groups.Select(group => $"{group.Group} {group.Survivor} {group.Choice.Cluster}"));
        return new(
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(choices)))[..16],
            [
                .. plan.Groups.Select(group => new SurvivorAnswer(
                    group.Group, group.Survivor.Value, group.LastTerm.Value, group.LastIndex.Value, group.CommitIndex.Value,
                    group.NewerLogAt?.Value)),
            ],
            plan.WithoutReplica);
    }
}

/// <summary>The recovery of one group.</summary>
internal sealed record SurvivorAnswer(
    string Group,
    [property: Description("The process whose replica has the newest log. It becomes the only voter.")] string Survivor,
    [property: Description("The term of its last entry.")] long LastTerm,
    [property: Description("Its last entry. Later ones are lost, even if they were acknowledged.")] long LastIndex,
    [property: Description("The last entry that it knows to be committed. The recovery commits the rest.")] long CommitIndex,
    [property: Description("A process with later entries that are given up, because it has lost its state.")]
    string? NewerLogAt = null);
