using Aspire.Hosting.ApplicationModel;

namespace Raft.Aspire.Hosting;

/// <summary>A resource that has no process, and stands for its nodes.</summary>
internal interface ICluster : IResource
{
    IReadOnlyList<IResource> Nodes { get; }
}
