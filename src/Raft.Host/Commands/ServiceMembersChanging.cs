using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands;

/// <summary>Changes the members of all groups that an address serves, one group after the other.</summary>
/// <param name="call">The invocation.</param>
/// <param name="request">The change.</param>
internal sealed class ServiceMembersChanging(ClientCall call, MembersRequest request)
{
    /// <inheritdoc cref="MembersChanging.RunAsync"/>
    public async Task RunAsync(bool waits, CancellationToken cancellationToken)
    {
        var found = await ServiceGroups.FindAsync(call.Api, cancellationToken).ConfigureAwait(false);
        if (call.Api.Group is null && found is { AllGroups: true, Placement: true })
            throw new CommandFailedException(MembersPolicy.LeftToPlanner);
        ServiceGroups.WarnIfPartial(call, found);
        var changed = call.Api.Group is null && found is { AllGroups: true, Groups.Count: > 1 }
            ? await ChangeAllAsync(found, waits, cancellationToken).ConfigureAwait(false)
            : 0;
        if (changed == 0)
        {
            // If no group of several needs the change, the leader says why: the name may be mistyped.
            await new MembersChanging(call, request).RunAsync(waits, cancellationToken).ConfigureAwait(false);
            return;
        }

        await call.ShowAsync<MembersAnswer>(
            "/api/members",
            (output, now) => Terminal.WriteLine(
                output,
                waits ? $"All groups have the change. {MembersText.Done(now, request.Node)}" : "All groups are changing.",
                Tone.Good),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// A new node learns of the created groups from the system group, whose voters are also those of the next one. So that change
    /// is done before the groups are listed again.
    /// </summary>
    /// <returns>The number of groups that needed the change.</returns>
    private async Task<int> ChangeAllAsync(GroupsAnswer found, bool waits, CancellationToken cancellationToken)
    {
        var changed = 0;
        if (found.Groups.Any(group => group.Name == RaftGroups.SystemGroup))
        {
            if (await ChangeAsync(RaftGroups.SystemGroup, waits: true, cancellationToken).ConfigureAwait(false)) changed++;
            (found, _) = await call.Api.GetAsync<GroupsAnswer>("/api/groups", cancellationToken).ConfigureAwait(false);
        }

        foreach (var group in found.Groups.Where(group => group.Name != RaftGroups.SystemGroup))
        {
            if (await ChangeAsync(group.Name, waits, cancellationToken).ConfigureAwait(false)) changed++;
        }

        return changed;
    }

    private async Task<bool> ChangeAsync(string group, bool waits, CancellationToken cancellationToken)
    {
        call.Api.Group = group;
        try
        {
            var wasNeeded = await new MembersChanging(call, request).EnsureAsync(waits, cancellationToken).ConfigureAwait(false);
            var how = !wasNeeded ? "has the change already" : waits ? "is changed" : "is changing";
            Terminal.WriteLine(call.Error, Terminal.Printable($"Group {group} {how}."), Tone.Faint);
            return wasNeeded;
        }
        catch (CommandFailedException e)
        {
            throw new CommandFailedException($"group {group}: {e.Message} The same command continues here.", e.ExitCode);
        }
        finally
        {
            call.Api.Group = null;
        }
    }
}
