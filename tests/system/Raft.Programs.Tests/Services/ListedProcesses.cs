using System.Collections.Concurrent;
using Akka.Discovery;
using Akka.Hosting;
using Raft.Actors.Remote;

namespace Raft.Programs.Tests.Services;

/// <summary>A method of Akka.Discovery that lists ports of loopback, as a test sets them.</summary>
internal sealed class ListedProcesses : ServiceDiscovery
{
    private static readonly ConcurrentDictionary<string, int[]> Ports = new();

    /// <summary>Sets what a name lists.</summary>
    public static void Set(string name, int[] ports) => Ports[name] = ports;

    /// <summary>Makes a process listen on a port and find the others under a name.</summary>
    public static AkkaConfigurationBuilder AddTo(AkkaConfigurationBuilder akka, string name, int port) => akka
        .AddHocon(
            $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.discovery { method = listed, listed.class = "{{typeof(ListedProcesses).AssemblyQualifiedName}}" }
            """,
            HoconAddMode.Prepend)
        .WithRaftDiscovery(name);

    public override Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout) => Task.FromResult(
        new Resolved(lookup.ServiceName, Ports[lookup.ServiceName].Select(port => new ResolvedTarget("127.0.0.1", port))));
}
