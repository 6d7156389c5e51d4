using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Remote;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Programs.Hosting;

/// <summary>Starts and stops ActorSystems.</summary>
internal static class ActorSystems
{
    /// <summary>
    /// Longer than a coordinated shutdown takes with <c>common.conf</c>, unless all its phases time out. A process has ten
    /// seconds.
    /// </summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(9);

    /// <summary>Starts an ActorSystem.</summary>
    /// <param name="name">The name of the ActorSystem.</param>
    /// <param name="remote">The address on which Akka.Remote listens, as in the configuration.</param>
    /// <param name="security">How the process protects its connections.</param>
    /// <param name="self">The name that its certificate must have.</param>
    /// <param name="config">The complete configuration.</param>
    /// <param name="create">Creates the ActorSystem with its transport; null for Akka.NET without Akka.Hosting.</param>
    /// <exception cref="AddressException">It can't listen on the address.</exception>
    /// <exception cref="StartupException">The configuration can't be used.</exception>
    public static ActorSystem Start(
        string name, OwnAddress remote, Config config, PeerSecurity security, PeerName self,
        Func<Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder>, ActorSystem>? create = null)
    {
        Listening.RequireRemote(remote);
        RequireTransportWithTls(config, security);
        foreach (var warning in Hocon.Strays(config)) ProgramLog.Warn(warning);
        var (transport, names) = (security.SetupOf(self, remote), VariableNames.All.AsSetup());
        AkkaConfigurationBuilder AddTransport(AkkaConfigurationBuilder akka) =>
            (security.Folder is null ? akka.AddSetup(transport).AddSetup(new CheckedPort()) : akka.WithTransport(transport))
                .AddSetup(names);
        try
        {
            var system = create?.Invoke(AddTransport)
                ?? ActorSystem.Create(name, BootstrapSetup.Create().WithConfig(config).And(transport).And(names));

            // The doctor must also know of an exposed process whose operator has kept Akka.NET's transport.
            if (!TcpSettings.NamesOwnTransport(config)) ProvingTransport.AddTo(system);
            return system;
        }
        catch (Exception e)
        {
            throw AddressException.CauseOf(e) is not null
                ? Listening.RemoteRefused(remote, e)
                : new StartupException($"Akka.NET can't start: {e.GetBaseException().Message}", e);
        }
    }

    /// <summary>Each transport would ignore the TLS settings of the other, and send everything in the clear.</summary>
    private static void RequireTransportWithTls(Config config, PeerSecurity security)
    {
        const string Tcp = TcpSettings.Section;
        var isOwn = TcpSettings.NamesOwnTransport(config);
        if (isOwn && config.GetBoolean($"{Tcp}.enable-ssl"))
            throw new BadVariableException(
                $"{Tcp}.enable-ssl is on, but this program's transport does not read it. Turn it off, and set RAFT_CERTS.");
        if (!isOwn && security.Folder is not null)
            throw new BadVariableException(
                $"RAFT_CERTS is set, but {Tcp}.transport-class names a transport that does not read it. Use the program's own.");
    }

    /// <summary>Leaves the Akka cluster and stops the ActorSystem.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="extra">Additional time, for the work of its leaders.</param>
    public static async Task StopAsync(ActorSystem system, TimeSpan extra = default)
    {
        Task stopped = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await stopped.WaitAsync(StopTimeout + extra).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
