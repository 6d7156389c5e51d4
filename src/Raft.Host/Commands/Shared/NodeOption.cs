using System.CommandLine;
using System.CommandLine.Parsing;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Shared;

/// <summary><c>--node</c>: the nodes to connect to; <c>--url</c> of <c>raft bench</c>: the nodes to load.</summary>
internal static class NodeOption
{
    /// <summary>The variable that names the nodes if <c>--node</c> is not given.</summary>
    public const string Variable = "RAFT_NODE";

    /// <summary>The option of <c>raft bench</c>.</summary>
    public const string Urls = "--url";

    private const string Standard = "http://localhost:8080";

    /// <summary>
    /// Creates the option for a command with arguments of its own. It takes one list, or completion would wait for another.
    /// </summary>
    public static Option<Uri[]> Once() => new("--node")
    {
        Description = "The node to connect to, as URL or HOST:PORT. Any node will do. Of several, separated by commas, the "
            + $"first that answers is used. Overrides {Variable}.",
        HelpName = "URL",
        Arity = ArgumentArity.ExactlyOne,
        DefaultValueFactory = result => ParseList(Named, result),
        CustomParser = result => ParseList(result.Tokens[0].Value, result),
    };

    /// <summary>Creates the option for one or more nodes: if one is unreachable, the command continues with the next.</summary>
    public static Option<Uri[]> Several() => new("--node")
    {
        Description = "The nodes to connect to, as URL or HOST:PORT. Repeat the option, or separate nodes with commas. If a "
            + $"node is unreachable, the command continues with the next. Overrides {Variable}.",
        HelpName = "URL",
        DefaultValueFactory = result => ParseList(Named, result),
        CustomParser = result => [.. result.Tokens.SelectMany(t => ParseList(t.Value, result))],
    };

    /// <summary>Creates the option for the nodes that <c>raft bench</c> loads. It has no default.</summary>
    public static Option<Uri[]> OfBench() => new(Urls)
    {
        Description = "Measure the running cluster with these nodes or gateways, as URL or HOST:PORT. Repeat the option, or "
            + "separate nodes with commas: the clients are divided evenly among them. All keys begin with raft-bench- and are "
            + "deleted afterwards.",
        HelpName = "URL",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result => [.. result.Tokens.SelectMany(t => ParseList(t.Value, result))],
    };

    private static string Named => new Variables(Environment.GetEnvironmentVariable)[Variable] ?? Standard;

    private static Uri[] ParseList(string text, ArgumentResult result) =>
    [
        .. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty(text)
            .Select(t => Parse(t, result)).OfType<Uri>(),
    ];

    private static Uri? Parse(string text, ArgumentResult result)
    {
        var url = text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        if (Uri.TryCreate(url, UriKind.Absolute, out var node) && node.Scheme is "http" or "https") return node;
        var source = result.Tokens.Count == 0 ? $"{Variable} is '{text}', which" : $"'{text}'";
        result.AddError($"{source} is not the URL of a node. Use a URL such as {Standard}.");
        return null;
    }
}
