using Aspire.Hosting.ApplicationModel;

namespace Raft.Aspire.Hosting;

/// <summary>A cluster of the <c>raft</c> program. Its nodes are resources of their own: NAME-n1, NAME-n2, and so on.</summary>
public sealed class RaftResource : Resource, IResourceWithConnectionString, ICluster
{
    private readonly ParameterResource _token;

    internal RaftResource(string name, string dataFolder)
        : base(name) => (DataFolder, _token) = (dataFolder, new($"{name}-token", _ => Token, secret: true));

    /// <summary>The nodes and their token: <c>Endpoints=http://localhost:5001,http://localhost:5002;Token=…</c>.</summary>
    public ReferenceExpression ConnectionStringExpression => Deployed is null
        ? ReferenceExpression.Create($"Endpoints={Join(node => ReferenceExpression.Create($"{node.Http}"))};Token={_token}")
        : ReferenceExpression.Create($"{Deployed}");

    IReadOnlyList<IResource> ICluster.Nodes => Nodes;

    /// <summary>The connection string of a published application; null while the app host runs the nodes.</summary>
    internal ParameterResource? Deployed { get; set; }

    internal string DataFolder { get; set; }

    /// <summary>The file with the root token of all nodes.</summary>
    internal string TokenFile => Path.Combine(DataFolder, "root-token");

    /// <summary>That token, which exists once the app host has begun to start.</summary>
    internal string Token => File.ReadAllText(TokenFile).Trim();

    /// <summary>The arguments before <c>node</c>.</summary>
    internal IReadOnlyList<string> ProgramArguments { get; set; } = [];

    internal List<NodeResource> Nodes { get; } = [];

    /// <summary>Kept for nodes that are added later, so that the order of the calls does not matter.</summary>
    internal Action<IResourceBuilder<ExecutableResource>>? ConfigureNode { get; set; }

    /// <summary>The value of <c>RAFT_MEMBERS</c>.</summary>
    internal ReferenceExpression Members => Join(node => node.Member);

    private ReferenceExpression Join(Func<NodeResource, ReferenceExpression> part) =>
        Nodes.Select(part).Aggregate((list, next) => ReferenceExpression.Create($"{list},{next}"));
}
