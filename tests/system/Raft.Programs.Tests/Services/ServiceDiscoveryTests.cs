using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Programs.Tests.Services;

/// <summary>Processes with TLS that know of each other only from Akka.Discovery.</summary>
public sealed class ServiceDiscoveryTests
{
    private const string WithoutLeaving = "akka.coordinated-shutdown.run-by-actor-system-terminate = off";

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_service_serves_while_a_process_is_dead_for_good_and_a_new_one_joins()
    {
        await using var services = new TestServices();
        var (name, ports) = ($"{Guid.NewGuid()}", ServiceProcesses.FreePorts(4));
        Task<ActorSystem> StartAsync(int number) => services.StartAsync(akka => ListedProcesses
            .AddTo(akka.AddHocon(WithoutLeaving, HoconAddMode.Prepend), name, ports[number - 1])
            .WithRaftTls(services.Folder("certs"), tls => (tls.CreateCertificates, tls.AcceptOtherMessages) = (true, false))
            .WithRaft<KeyValueStore>("a", raft => (raft.NodeId, raft.BootstrapExpect, raft.Join) = ($"n{number}", 3, true)));
        ListedProcesses.Set(name, ports[..3]);
        var systems = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => Task.Run(() => StartAsync(number))));
        foreach (var system in systems) await TestServices.WriteAsync(system);

        await systems[0].Terminate();
        ListedProcesses.Set(name, ports[1..]);
        var added = await StartAsync(4);

        await TestServices.WriteAsync(added);
        await Eventually.TrueAsync(() => Cluster.Get(added).State.Members
            .Select(member => member.Status == MemberStatus.Up ? member.Address.Port!.Value : 0)
            .Order().SequenceEqual(ports[1..]));
        await TestServices.WriteAsync(systems[1]);
    }
}
