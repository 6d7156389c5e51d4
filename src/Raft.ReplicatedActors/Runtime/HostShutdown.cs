using Microsoft.Extensions.Options;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>Reads the options of .NET's host by their name, because a library does not reference its package.</summary>
internal static class HostShutdown
{
    /// <summary>Returns for how long the host waits for its services to stop; null without a host.</summary>
    public static TimeSpan? TimeoutIn(IServiceProvider services) =>
        Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting") is { } type
        && services.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
            ? (TimeSpan?)type.GetProperty("ShutdownTimeout")!.GetValue(options.Value)
            : null;
}
