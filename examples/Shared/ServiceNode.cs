namespace Examples.Shared;

/// <summary>
/// A process of the service, as configured in appsettings.json: its id, and the addresses of HTTP and Raft.
/// </summary>
internal sealed record ServiceNode(string Id, string Http, string Raft)
{
    /// <summary>Returns all nodes, ordered by name.</summary>
    public static IReadOnlyList<ServiceNode> All(IConfiguration configuration) =>
    [
        .. configuration.GetSection("Nodes").GetChildren().Select(n => new ServiceNode(n.Key, n["Http"] ?? "", n["Raft"] ?? "")),
    ];

    /// <summary>The node as a member of a Raft group.</summary>
    public string Member => $"{Id}={Raft}";

    /// <summary>
    /// Gives the application the settings of this node. A service that does not start its own processes would get them from its
    /// command line or its environment.
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="service">The name of the ActorSystem and of the actors' groups. The stored data depends on it.</param>
    public void Configure(WebApplicationBuilder builder, string service)
    {
        var settings = builder.Configuration;
        builder.WebHost.UseUrls(Http);
        settings["Raft:Name"] = settings["Raft:Actors:Name"] = service;
        settings["Raft:NodeId"] = Id;
        settings["Raft:Members"] = string.Join(',', All(settings).Select(node => node.Member));
        settings["Raft:Data"] = Path.GetFullPath(settings["Data"]!);
    }
}
