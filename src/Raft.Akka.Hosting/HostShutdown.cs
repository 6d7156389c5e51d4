using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;

namespace Raft.Hosting;

/// <summary>Leaves SIGTERM to the host. Akka.NET's own hook would stop the node while open requests still need it.</summary>
internal static class HostShutdown
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    public static void AddTo(AkkaConfigurationBuilder akka, Config given)
    {
        if (!given.HasPath(Hook)) akka.AddHocon($"{Hook} = off", HoconAddMode.Prepend).StartActors(StopAtExit);
    }

    /// <summary>The hook's other job: a program that ends without stopping its host still stops its node in order.</summary>
    private static void StopAtExit(ActorSystem system, IActorRegistry registry)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        void Stop(object? sender, EventArgs e) =>
            Task.WaitAny([shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance)], shutdown.TotalTimeout);
        AppDomain.CurrentDomain.ProcessExit += Stop;
        system.RegisterOnTermination(() => AppDomain.CurrentDomain.ProcessExit -= Stop);
    }
}
