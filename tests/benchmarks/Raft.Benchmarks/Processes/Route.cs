namespace Raft.Benchmarks.Processes;

/// <summary>Which nodes the clients send to.</summary>
internal static class Route
{
    /// <summary>All clients send to the leader.</summary>
    public const string Leader = "leader";

    /// <summary>The clients are divided among the followers, which forward to the leader.</summary>
    public const string Followers = "followers";

    /// <summary>The clients are divided among all nodes.</summary>
    public const string All = "all";

    /// <summary>Returns the URLs that the clients use in turn.</summary>
    /// <param name="route">One of the constants.</param>
    /// <param name="urls">The URLs of all nodes.</param>
    /// <param name="leader">The index of the leader's URL.</param>
    public static IReadOnlyList<string> Choose(string route, IReadOnlyList<string> urls, int leader) => route switch
    {
        Leader => [urls[leader]],
        Followers => [.. urls.Where((_, i) => i != leader)],
        _ => urls,
    };
}
