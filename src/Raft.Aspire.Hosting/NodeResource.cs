using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Raft.Aspire.Hosting;

/// <summary>One process of <c>raft node</c>. It listens on loopback, where it needs no certificates.</summary>
internal sealed class NodeResource(string cluster, string id, string workingDirectory)
    : ExecutableResource($"{cluster}-{id}", "raft", workingDirectory)
{
    private const string HttpName = "http";
    private const string PeersName = "peers";

    public EndpointReference Http => new(this, HttpName);

    /// <summary>The part of <c>RAFT_MEMBERS</c> that names this node.</summary>
    public ReferenceExpression Member =>
        ReferenceExpression.Create($"{id}=127.0.0.1:{new EndpointReference(this, PeersName).Property(EndpointProperty.Port)}");

    /// <summary>Adds the next node. It has no proxy, which would accept connections while the node is down.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RaftResource cluster)
    {
        var id = $"n{cluster.Nodes.Count + 1}";
        var resource = new NodeResource(cluster.Name, id, builder.AppHostDirectory);
        cluster.Nodes.Add(resource);
        var node = builder.AddResource(resource)
            .WithParentRelationship(cluster)
            .WithArgs(context =>
            {
                foreach (var argument in cluster.ProgramArguments.Append("node")) context.Args.Add(argument);
            })
            .WithHttpEndpoint(name: HttpName, isProxied: false)
            .WithEndpoint(name: PeersName, scheme: "tcp", isProxied: false)
            .WithEnvironment("RAFT_NODE_ID", id)
            .WithEnvironment("RAFT_HTTP", $"localhost:{resource.Http.Property(EndpointProperty.Port)}")
            .WithEnvironment("RAFT_DATA", () => Path.Combine(cluster.DataFolder, id))
            .WithEnvironment("RAFT_ROOT_TOKEN_FILE", () => cluster.TokenFile)
            .WithEnvironment(context => context.EnvironmentVariables["RAFT_MEMBERS"] = cluster.Members)
            .WithUrlForEndpoint(HttpName, url => (url.DisplayText, url.Url) = ("Dashboard", $"{url.Url}/#token={cluster.Token}"))
            .WithUrlForEndpoint(HttpName, _ => new ResourceUrlAnnotation { Url = "/docs", DisplayText = "API" })
            .WithUrlForEndpoint(PeersName, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithHttpHealthCheck("/health/ready", endpointName: HttpName)
            .WithOtlpExporter();
        cluster.ConfigureNode?.Invoke(node);
    }
}
