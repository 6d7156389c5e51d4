using Raft.Actors.Configuration;

namespace RaftApp;

/// <summary>What appsettings.json, the environment and the command line say about one node.</summary>
internal sealed record NodeSettings(string Http, string Folder, string Certs, bool CreatesCerts, string? OperatorToken)
{
    /// <summary>The name of the ActorSystem, which the certificates contain.</summary>
    public const string SystemName = "service";

    /// <summary>The DNS name of all replicas. With it, the node has no fixed id and no list of members.</summary>
    public string? Discovery { get; init; }

    public string? Id { get; init; }

    public string[]? Members { get; init; }

    public static NodeSettings[] OfThisProcess(IConfiguration configuration)
    {
        // Without the setting Certs, the nodes share a folder and create their certificates in it. That is for development.
        var (data, certs) = (configuration["Data"]!, configuration["Certs"]);
        var common = new NodeSettings(
            configuration["urls"] ?? "http://localhost:5001", data, certs ?? Path.Combine(data, "certs"), certs is null,
            configuration["OperatorToken"] is { Length: > 0 } token ? token : null);
        if (configuration["Discovery"] is { Length: > 0 } name) return [common with { Discovery = name }];

        var nodes = configuration.GetSection("Nodes").GetChildren().ToArray();
        var members = nodes.Select(node => $"{node.Key}={node["Raft"]}").ToArray();
        var all = nodes.Select(node =>
            common with { Id = node.Key, Members = members, Http = node["Http"]!, Folder = Path.Combine(data, node.Key) });
        if (configuration["NodeId"] is not { } id) return [.. all];

        var own = all.FirstOrDefault(node => node.Id == id) ?? throw new RaftConfigurationException(
            $"There is no node {id}: use {string.Join(" or ", nodes.Select(node => node.Key))}.");
        return [own with { Http = configuration["urls"] ?? own.Http }];
    }
}
