using Aspire.Hosting.ApplicationModel;
using Raft.Aspire.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds clusters of the <c>raft</c> program to an app host.</summary>
public static class RaftBuilderExtensions
{
    private const int MaxReplicas = 9;

    /// <summary>
    /// Adds a cluster of one node, with its data in <c>data/NAME</c> below the app host. The cluster is healthy while a majority
    /// of its nodes is ready. A published application has no nodes, but the parameter <c>NAME-connection</c>.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    public static IResourceBuilder<RaftResource> AddRaft(this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var cluster = new RaftResource(name, Path.Combine(builder.AppHostDirectory, "data", name));
        var raft = builder.AddResource(cluster);
        if (builder.ExecutionContext.IsPublishMode)
        {
            cluster.Deployed = builder.AddParameter($"{name}-connection", secret: true).Resource;
            return raft;
        }

        builder.Eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            DataFolder.Prepare(cluster);
            return Task.CompletedTask;
        });
        return ClusterMonitor.Watch(raft).WithReplicas(1);
    }

    /// <summary>Sets the number of nodes. A data folder keeps the number with which it first ran.</summary>
    /// <param name="raft">The cluster.</param>
    /// <param name="replicas">From 1 to 9. Three nodes tolerate the failure of one, five that of two.</param>
    public static IResourceBuilder<RaftResource> WithReplicas(this IResourceBuilder<RaftResource> raft, int replicas)
    {
        ArgumentNullException.ThrowIfNull(raft);
        if (replicas is < 1 or > MaxReplicas)
            throw new ArgumentOutOfRangeException(nameof(replicas), replicas, $"Use 1 to {MaxReplicas} replicas.");
        var cluster = raft.Resource;
        if (replicas < cluster.Nodes.Count)
            throw new InvalidOperationException($"{cluster.Name} has {cluster.Nodes.Count} nodes. Call WithReplicas only once.");
        while (cluster.Deployed is null && cluster.Nodes.Count < replicas) NodeResource.Add(raft.ApplicationBuilder, cluster);
        return raft;
    }

    /// <summary>Sets the folder in which the nodes keep their data from run to run.</summary>
    /// <param name="raft">The cluster.</param>
    /// <param name="path">An absolute path, or one that is relative to the app host.</param>
    public static IResourceBuilder<RaftResource> WithDataFolder(this IResourceBuilder<RaftResource> raft, string path)
    {
        ArgumentNullException.ThrowIfNull(raft);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        raft.Resource.DataFolder = Path.GetFullPath(path, raft.ApplicationBuilder.AppHostDirectory);
        return raft;
    }

    /// <summary>Names the program, if it is not <c>raft</c> on the PATH. A local tool is <c>("dotnet", "raft")</c>.</summary>
    /// <param name="raft">The cluster.</param>
    /// <param name="command">The executable. It starts in the folder of the app host.</param>
    /// <param name="arguments">The arguments before <c>node</c>.</param>
    public static IResourceBuilder<RaftResource> WithProgram(
        this IResourceBuilder<RaftResource> raft, string command, params string[] arguments)
    {
        ArgumentNullException.ThrowIfNull(raft);
        raft.Resource.ProgramArguments = [.. arguments];
        return raft.ConfigureNodes(node => node.WithCommand(command));
    }

    /// <summary>Configures each node, for example with <c>RAFT_*</c> variables.</summary>
    /// <param name="raft">The cluster.</param>
    /// <param name="configure">Runs once for each node, including those that <see cref="WithReplicas"/> adds later.</param>
    public static IResourceBuilder<RaftResource> ConfigureNodes(
        this IResourceBuilder<RaftResource> raft, Action<IResourceBuilder<ExecutableResource>> configure)
    {
        ArgumentNullException.ThrowIfNull(raft);
        ArgumentNullException.ThrowIfNull(configure);
        raft.Resource.ConfigureNode += configure;
        foreach (var node in raft.Resource.Nodes) configure(raft.ApplicationBuilder.CreateResourceBuilder(node));
        return raft;
    }
}
