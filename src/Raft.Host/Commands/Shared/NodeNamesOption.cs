using System.CommandLine;
using Raft.Actors.Protocol;

namespace Raft.Host.Commands.Shared;

/// <summary>An option with the names of several nodes, such as <c>n1,n2,n3</c>.</summary>
internal static class NodeNamesOption
{
    /// <summary>Creates the option.</summary>
    public static Option<NodeId[]> Create(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = result => Parse(name, result.Tokens.Select(t => t.Value), result.AddError),
    };

    private static NodeId[] Parse(string option, IEnumerable<string> names, Action<string> addError)
    {
        try
        {
            return [.. names.SelectMany(n => n.Split(',')).Select(n => NodeId.Parse(n.Trim())).Distinct()];
        }
        catch (FormatException e)
        {
            addError($"{option}: {e.Message}");
            return [];
        }
    }
}
