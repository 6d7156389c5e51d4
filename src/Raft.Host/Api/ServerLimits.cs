namespace Raft.Host.Api;

/// <summary>The limits of the server, and of the routes that only the program has.</summary>
internal static class ServerLimits
{
    /// <summary>
    /// The number of body bytes that the server still reads after it has rejected a request, so that the client sees why. The
    /// server closes a connection with a longer body.
    /// </summary>
    public const int MaxDrainedBytes = 1024 * 1024;

    /// <summary>The maximum size of method and URL: a percent-encoded key may take three times its size.</summary>
    public const int MaxRequestLineBytes = 32 * 1024;

    /// <summary>The maximum number of connections of a node. The server closes further ones immediately.</summary>
    public const int MaxConnections = 10_000;

    /// <summary>How many bytes of a connection are read before a route asks for them.</summary>
    public const int ReadAheadBytes = 16 * 1024;

    /// <summary>The part of <see cref="MaxConnections"/> that plain HTTP may have on the ports with HTTPS.</summary>
    public const int MaxPlainConnections = 2_000;

    /// <summary>The part of <see cref="MaxConnections"/> that an operator may give to watches.</summary>
    public const int MaxWatches = 7_000;

    /// <summary>How long a port with HTTPS waits for the first byte of a connection, which tells its protocol.</summary>
    public static readonly TimeSpan FirstByteTimeout = TimeSpan.FromSeconds(10);
}
