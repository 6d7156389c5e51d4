using Microsoft.AspNetCore.Http;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The group that a request means: that of the API, or the one that <c>?group=</c> names.</summary>
/// <param name="standard">Returns the group of the API.</param>
/// <param name="groups">Returns the groups of the service; null if the process has only the one.</param>
/// <param name="servesAll">Whether the API has all groups.</param>
internal sealed class GroupChoice(Func<IRaftGroup> standard, Func<RaftGroups>? groups = null, bool servesAll = false)
{
    /// <summary>Whether the API has all groups.</summary>
    public bool ServesAll => servesAll;

    /// <summary>Returns the group of a request.</summary>
    /// <exception cref="RequestProblemException">There is no such group, or this API does not have it.</exception>
    public IRaftGroup Of(HttpRequest request)
    {
        if (NameIn(request) is not { } name) return standard();
        var named = Named(groups, name);
        return servesAll || named == standard()
            ? named
            : throw NoSuchGroup($"This API does not have the group {name}: the service must set RaftEndpointOptions.AllGroups.");
    }

    /// <summary>Returns the groups if a request means all of them; otherwise null.</summary>
    public RaftGroups? AllOf(HttpRequest request) => servesAll && NameIn(request) is null ? groups!() : null;

    /// <summary>Returns whether a request means the group of the API.</summary>
    public bool IsStandard(HttpRequest request) => NameIn(request) is null || Of(request) == standard();

    /// <summary>Returns whether a group is that of the API.</summary>
    public bool IsStandard(IRaftGroup? group)
    {
        try
        {
            return group == standard();
        }
        catch (InvalidOperationException)
        {
            // The API names a group that is yet to be created, or none of several.
            return false;
        }
    }

    /// <summary>Returns a group by its name.</summary>
    /// <exception cref="RequestProblemException">There is no such group.</exception>
    public static IRaftGroup Named(Func<RaftGroups>? groups, string name)
    {
        try
        {
            return groups?.Invoke().Reach(name) ?? throw NoSuchGroup("This service has a single group. Omit the name.");
        }
        catch (InvalidOperationException e)
        {
            throw NoSuchGroup(e.Message);
        }
    }

    /// <summary>Returns the problem of a group that a request can't have.</summary>
    public static RequestProblemException NoSuchGroup(string detail) =>
        new(StatusCodes.Status404NotFound, "No such group", detail);

    private string? NameIn(HttpRequest request) =>
        groups is not null && QueryParameters.Text(request, "group") is { Length: > 0 } name ? name : null;
}
