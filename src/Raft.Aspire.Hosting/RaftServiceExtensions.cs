using Aspire.Hosting.ApplicationModel;
using Raft.Aspire.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds services that call <c>UseRaft</c> to an app host.</summary>
public static class RaftServiceExtensions
{
    private const string Http = "http";
    private const string Peers = "peers";

    private static readonly string[] NodeIds = ["n1", "n2", "n3"];

    /// <summary>
    /// Runs a web application as three nodes on free ports, with their data in <c>data/NAME</c> below the app host. The service
    /// is healthy while two nodes are ready. A published application has no nodes, but the parameter <c>NAME-url</c>.
    /// </summary>
    /// <typeparam name="TNode">The resource of a project or an executable.</typeparam>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource, under which others discover the service.</param>
    /// <param name="addNode">Adds the project under the name that it gets. It runs once for each node.</param>
    public static IResourceBuilder<RaftServiceResource> AddRaftService<TNode>(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, Func<string, IResourceBuilder<TNode>> addNode)
        where TNode : IResourceWithEnvironment, IResourceWithEndpoints
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(addNode);
        if (builder.ExecutionContext.IsPublishMode)
        {
            var deployed = new RaftServiceResource(name) { Deployed = builder.AddParameter($"{name}-url").Resource };
            return builder.AddResource(deployed).ExcludeFromManifest();
        }

        var service = new RaftServiceResource(name);
        var added = builder.AddResource(service);
        foreach (var id in NodeIds)
        {
            var node = addNode($"{name}-{id}");
            service.Nodes.Add(node.Resource);
            WithFreePorts(node)
                .WithParentRelationship(service)
                .WithEnvironment("Raft__NodeId", id)
                .WithEnvironment("Raft__Data", Path.Combine(builder.AppHostDirectory, "data", name))
                .WithEnvironment(context => context.EnvironmentVariables["Raft__Members"] = MembersOf(service))
                .WithUrlForEndpoint(Http, _ => new ResourceUrlAnnotation { Url = "/raft/", DisplayText = "Dashboard" })
                .WithUrlForEndpoint(Peers, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
                .WithHttpHealthCheck("/health/ready", endpointName: Http);
        }

        return ClusterMonitor.Watch(added);
    }

    /// <summary>Lets service discovery resolve <c>http://NAME</c> to the nodes of a service.</summary>
    /// <typeparam name="TCaller">The resource that calls the service.</typeparam>
    /// <param name="caller">Its builder.</param>
    /// <param name="service">The service.</param>
    public static IResourceBuilder<TCaller> WithReference<TCaller>(
        this IResourceBuilder<TCaller> caller, IResourceBuilder<RaftServiceResource> service)
        where TCaller : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(caller);
        ArgumentNullException.ThrowIfNull(service);
        var (target, prefix) = (service.Resource, $"services__{service.Resource.Name}__{Http}__");
        return caller.WithReferenceRelationship(target).WithEnvironment(context =>
        {
            if (target.Deployed is { } url) context.EnvironmentVariables[$"{prefix}0"] = url;
            foreach (var (index, node) in target.Nodes.Index())
                context.EnvironmentVariables[$"{prefix}{index}"] = new EndpointReference(node, Http);
        });
    }

    /// <summary>A launch profile would give all nodes one port, and a proxy would accept connections while one is down.</summary>
    private static IResourceBuilder<TNode> WithFreePorts<TNode>(IResourceBuilder<TNode> node)
        where TNode : IResourceWithEndpoints
    {
        node.WithEndpoint(Http, endpoint => endpoint.UriScheme = Http)
            .WithEndpoint(Peers, endpoint => endpoint.ExcludeReferenceEndpoint = true);
        foreach (var endpoint in node.Resource.Annotations.OfType<EndpointAnnotation>())
            (endpoint.Port, endpoint.TargetPort, endpoint.IsProxied) = (null, null, false);
        return node;
    }

    private static ReferenceExpression MembersOf(RaftServiceResource service) => NodeIds
        .Zip(service.Nodes, (id, node) =>
            ReferenceExpression.Create($"{id}=127.0.0.1:{new EndpointReference(node, Peers).Property(EndpointProperty.Port)}"))
        .Aggregate((list, next) => ReferenceExpression.Create($"{list},{next}"));
}
