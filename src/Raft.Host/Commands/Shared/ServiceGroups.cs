using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Shared;

/// <summary>What a command must know about the groups of a service before it acts on one, or on all.</summary>
internal static class ServiceGroups
{
    private const string Remedy = "the service must set AllGroups in MapRaft";

    /// <summary>Returns the groups; null if the server has only one.</summary>
    /// <exception cref="CommandFailedException">The server can't be reached, or can't answer now.</exception>
    public static async Task<GroupsAnswer?> FindAsync(NodeApi api, CancellationToken cancellationToken, bool isNeeded = false)
    {
        try
        {
            var (found, _) = await api.GetAsync<GroupsAnswer>("/api/groups", cancellationToken).ConfigureAwait(false);
            return found.Groups is null ? null : found;
        }
        catch (CommandFailedException e) when (e.ExitCode == ExitCode.Failed && !(isNeeded && e.IsForbidden))
        {
            return null;
        }
    }

    /// <summary>Makes the following requests mean a group. An older server would act on another one.</summary>
    /// <exception cref="CommandFailedException">The server does not serve the group.</exception>
    public static async Task SelectAsync(NodeApi api, string group, CancellationToken cancellationToken)
    {
        var found = await FindAsync(api, cancellationToken, isNeeded: true).ConfigureAwait(false)
            ?? throw new CommandFailedException("this node lists no groups. Omit --group.");
        if (!found.AllGroups && found.DefaultGroup != group)
            throw new CommandFailedException($"this address does not serve the group {group}: {Remedy}.");
        api.Group = group;
    }

    /// <summary>Warns if a command for all groups reaches only one of them.</summary>
    public static void WarnIfPartial(ClientCall call, GroupsAnswer? found)
    {
        if (call.Api.Group is null && found is { AllGroups: false, Groups.Count: > 1 and var count })
            Terminal.WriteLine(call.Error, $"This covers only one of {count} groups. For all, {Remedy}.", Tone.Warning);
    }
}
