using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Postgres;
using Raft.Actors.Remote;
using Raft.Actors.Remote.Tcp;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>Gives an ActorSystem its node, journal and transport: a new one, or that of the application.</summary>
/// <param name="settings">The service's settings.</param>
/// <param name="port">Chooses the port of a sole node.</param>
/// <param name="isOwn">Whether the ActorSystem exists only for Raft.</param>
internal sealed class ServiceSystem(ServiceSettings settings, SolePort port, bool isOwn)
{
    private const string ShutdownHook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    /// <param name="services">The application's services.</param>
    /// <param name="name">The name of an ActorSystem that exists only for Raft.</param>
    /// <param name="raft">What the service replicates.</param>
    public static void AddTo(IServiceCollection services, string name, RaftBuilder raft)
    {
        var (present, isConfigured) = (AkkaOf(services), false);
        AkkaConfigurationBuilder Configure(AkkaConfigurationBuilder akka, IServiceProvider provider)
        {
            isConfigured = true;
            RaftLogger.AddTo(akka, provider);
            var settings = BuiltSettings.Of(provider);
            if (provider.GetRequiredService<IHostEnvironment>().IsDevelopment()) akka.AddSetup(DevelopmentData.In(settings.Data));
            else settings.RequireNodeIdInPod(akka.Configuration.GetOrElse(Config.Empty));
            return new ServiceSystem(settings, provider.GetRequiredService<SolePort>(), isOwn: present is null)
                .Configure(akka, raft);
        }

        if (present is null)
        {
            services.AddAkka(name, (akka, provider) =>
                Configure(akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()), provider));
        }
        else
        {
            services[services.IndexOf(present)] = ServiceDescriptor.Singleton(provider =>
                Configure((AkkaConfigurationBuilder)present.ImplementationFactory!(provider), provider));
        }

        services.AddSingleton<SolePort>();
        services.AddHostedService(provider => new EarlyStart(provider, () => isConfigured));
    }

    /// <summary>Returns what <c>AddAkka</c> has registered; null if the application has no ActorSystem.</summary>
    public static ServiceDescriptor? AkkaOf(IServiceCollection services) =>
        services.LastOrDefault(service => service.ServiceType == typeof(AkkaConfigurationBuilder));

    private AkkaConfigurationBuilder Configure(AkkaConfigurationBuilder akka, RaftBuilder raft)
    {
        var given = akka.Configuration.GetOrElse(Config.Empty);
        var node = settings.NodeIn(given, port.Choose);
        akka.AddHocon(node.Hocon, HoconAddMode.Prepend);
        akka.AddSetup(SectionNames.Of(settings, HasTransport(akka)).AsSetup());

        // SIGTERM is left to the host. Akka.NET's own hook would stop the node while open requests still need it.
        if (!given.HasPath(ShutdownHook)) akka.AddHocon($"{ShutdownHook} = off", HoconAddMode.Prepend).StartActors(StopAtExit);
        if (settings.Discovery is { } name) akka.WithRaftDiscovery(name);
        if (!settings.IsClient) AddJournal(akka, given, node.Id);
        raft.AddTo(akka, settings);
        if (!settings.IsClient && !HasJournal(given)) NoJournal.AddTo(akka);
        if (!settings.IsClient) settings.Backup.AddTo(akka);

        // Once its loggers have stopped, Akka writes to the standard output, which in a console client belongs to the user.
        if (isOwn && settings.IsClient) akka.AddHocon("akka.stdout-loglevel = off", HoconAddMode.Prepend);
        AddTransport(akka);
        return akka;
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

    private static bool HasTransport(AkkaConfigurationBuilder akka) => akka.Setups.OfType<TransportSetup>().Any();

    private static bool HasJournal(Config given) => given.GetString(DefaultJournal.Key) is { Length: > 0 };

    /// <summary>A node that changed its journal without a word would begin empty.</summary>
    private void AddJournal(AkkaConfigurationBuilder akka, Config given, string? node)
    {
        var hasOwn = HasJournal(given);
        var folder = node is null ? null : Path.Combine(settings.Data, node);
        if (hasOwn && settings.Postgres is not null)
            throw new RaftConfigurationException("AddAkka sets a journal, which Raft uses too. Remove it, or Raft:Postgres.");
        if ((hasOwn || settings.Postgres is not null) && folder is not null && SqliteServiceJournals.AreIn(folder))
            throw new RaftConfigurationException(
                $"{folder} has this node's journal, but {(hasOwn ? "AddAkka" : "Raft:Postgres")} names another one. "
                + (PostgresServiceJournals.AreIn(folder) ? "If PostgreSQL has the data, move the files journal* away. " : "")
                + "To keep the folder's data, remove that setting, or move the data with a backup and a restore.");
        if (hasOwn) return;
        if (node is not null) ForgottenData.CheckFolder(settings, node, settings.IsSoleIn(given));
        if (settings.Postgres is { } database) akka.WithPostgresJournal(database, journal => journal.Folder = folder);
        else if (folder is null) akka.WithSqliteJournalOfReplica(settings.Data);
        else akka.WithSqliteJournal(folder);
    }

    /// <summary>This comes last, because the groups and the application decide where Akka.Remote listens.</summary>
    private void AddTransport(AkkaConfigurationBuilder akka)
    {
        akka.AddSetup(new CheckedPort());

        // On Unix, Akka.NET's own transport would otherwise listen on the port of another node, and get some of its connections.
        akka.AddHocon($"{TcpSettings.Section}.tcp-reuse-addr = off", HoconAddMode.Append);
        if (!settings.UsesTls || HasTransport(akka)) return;
        var host = akka.Configuration.GetOrElse(Config.Empty).GetString($"{TcpSettings.Section}.hostname") ?? "";
        settings.RequireCertificatesFor(host);
        akka.WithRaftTls(settings.Certificates ?? settings.OwnCertificates, tls =>
        {
            (tls.CreateCertificates, tls.SignLog, tls.AcceptOtherMessages) =
                (settings.Certificates is null, settings.SignLog, !isOwn);
            tls.ClientName = settings.IsClient ? settings.ClientName : null;
        });
    }

    /// <summary>Akka.Hosting would log a wrong folder or setting several times, so they are checked before that starts.</summary>
    private sealed class EarlyStart : IHostedService
    {
        public EarlyStart(IServiceProvider provider, Func<bool> isConfigured)
        {
            _ = provider.GetRequiredService<AkkaConfigurationBuilder>();
            if (!isConfigured())
                throw new RaftConfigurationException("AddAkka has replaced the ActorSystem of UseRaft. Call AddAkka first.");
            var started = Start(provider);
            var settings = BuiltSettings.Of(provider);
            var log = provider.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category);
            foreach (var warning in settings.Warnings) log.Doubtful(warning);
            JournalSetup.JournalOf(started);
            PrivateFolder.Mark(JournalSetup.FolderOf(started));
            PrivateFolder.MarkKeys(settings.OwnCertificates);
            if (!settings.IsClient) RequireDataAndSettings(started);
            ServiceFolder.Claim(JournalSetup.FolderOf(started));
        }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        private static void RequireDataAndSettings(ActorSystem system)
        {
            try
            {
                RaftGroups.Get(system).Runtime.CheckSettings();
            }
            catch (RaftConfigurationException e)
            {
                // The journal is closed in order, and its folder is free for the next start.
                system.Terminate().GetAwaiter().GetResult();
                var why = StoredJournals.Reword(e.Message, SectionNames.All.OfKey!);
                throw new RaftConfigurationException(why, e) { IsBrief = true };
            }
        }

        private static ActorSystem Start(IServiceProvider provider)
        {
            try
            {
                return provider.GetRequiredService<ActorSystem>();
            }
            catch (AggregateException e) when (e.GetBaseException() is RemoteTransportException failed)
            {
                throw new RaftConfigurationException(
                    $"Raft can't listen for the other nodes. Free its address, or give it another one. {failed.Message}", failed);
            }
            finally
            {
                provider.GetRequiredService<SolePort>().Dispose();
            }
        }
    }
}
