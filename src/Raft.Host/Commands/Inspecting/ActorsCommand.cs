using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Inspection;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Inspecting;

/// <summary><c>raft actors</c>: shows the live actor tree of a node.</summary>
internal static class ActorsCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var of = TextOption.Create(
            "--of", "Show the actors of this node, such as n2. Default: the node that --node names.", "NODE");
        of.CompletionSources.Add(NodeNames.Complete);
        var under = TextOption.Create("--under", "Path of the actor at the root of the tree.", "PATH", fallback: "/user");
        under.CompletionSources.Add("/", "/user", "/system", "/temp");
        var depth = NumberOption.Create(
            "--depth", "Maximum number of levels below that actor.", ActorTreeReader.MaxDepth, min: 0, ActorTreeReader.MaxDepth);
        var limit = NumberOption.Limit("actors", ActorTreeReader.MaxActors, ApiLimits.DefaultActors);
        var command = new ClientCommand(
            "actors", "Show the live actor tree of a node, with types and mailbox sizes.", "the response of /api/actors")
        {
            of, under, depth, limit,
        };
        return command.Does((call, cancellationToken) => call.ShowAsync<ActorsAnswer>(
            $"/api/actors?node={Uri.EscapeDataString(call.Parsed.GetValue(of)!)}&{call.QueryOf(under, depth, limit)}",
            ActorsText.Write,
            cancellationToken));
    }
}
