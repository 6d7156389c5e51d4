using Raft.Actors.Configuration;

namespace RaftApp;

/// <summary>What appsettings.json, the environment and the command line say about one node.</summary>
internal sealed record NodeSettings(string Id, string Http, string Folder, string[] Members, string Certs, bool CreatesCerts)
{
    /// <summary>The name of the ActorSystem, which the certificates contain.</summary>
    public const string SystemName = "service";

    /// <summary>What the dashboard and the API below /raft require. Without it, they answer only on this machine.</summary>
    public string? OperatorToken { get; init; }

    public static NodeSettings[] OfThisProcess(IConfiguration configuration)
    {
        var nodes = configuration.GetSection("Nodes").GetChildren().ToArray();
        var members = nodes.Select(node => $"{node.Key}={node["Raft"]}").ToArray();
        var data = configuration["Data"]!;

        // Without the setting Certs, the nodes share a folder and create their certificates in it. That is for development.
        var certs = configuration["Certs"];
        var all = nodes.Select(node => new NodeSettings(
            node.Key, node["Http"]!, Path.Combine(data, node.Key), members, certs ?? Path.Combine(data, "certs"), certs is null)
        {
            OperatorToken = configuration["OperatorToken"] is { Length: > 0 } token ? token : null,
        });
        if (configuration["NodeId"] is not { } id) return [.. all];

        var own = all.FirstOrDefault(node => node.Id == id) ?? throw new RaftConfigurationException(
            $"There is no node {id}: use {string.Join(" or ", nodes.Select(node => node.Key))}.");
        return [own with { Http = configuration["urls"] ?? own.Http }];
    }
}
