using Aspire.Hosting.ApplicationModel;

namespace Raft.Aspire.Hosting;

/// <summary>A service that calls <c>UseRaft</c>. Its nodes are resources of their own: NAME-n1, NAME-n2 and NAME-n3.</summary>
public sealed class RaftServiceResource : Resource, ICluster
{
    internal RaftServiceResource(string name)
        : base(name)
    {
    }

    IReadOnlyList<IResource> ICluster.Nodes => Nodes;

    internal List<IResourceWithEndpoints> Nodes { get; } = [];

    /// <summary>The address in a published application; null while the app host runs the nodes.</summary>
    internal ParameterResource? Deployed { get; init; }
}
