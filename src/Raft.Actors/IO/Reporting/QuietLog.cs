using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Hosting.Logging;
using Akka.Remote;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;

namespace Raft.Actors.Reporting;

/// <summary>
/// Replaces what Akka.NET logs because of an embedded node with a few sentences (docs/design/tooling.md).
/// </summary>
internal sealed class QuietLog(ExtendedActorSystem system, IActorRef deadLetterFilter) : IExtension
{
    /// <summary>Adds the filter to the loggers and filters that the application has configured so far.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        var theirs = builder.Setups.OfType<LogFilterSetup>().LastOrDefault()?.Filters ?? [];
        builder.Setups.RemoveWhere(setup => setup is LogFilterSetup);
        builder.AddSetup(new LogFilterSetup([.. theirs, new NoiseFilter()])).WithExtension<Provider>();

        var loggers = builder.Configuration.GetOrElse(Config.Empty).GetStringList("akka.loggers", []);
        static bool IsOfHosting(string logger) => Type.GetType(logger) == typeof(LoggerFactoryLogger);
        if (!loggers.Any(IsOfHosting)) return;
        var replaced = loggers.Select(logger => IsOfHosting(logger) ? typeof(FilteredLogger).AssemblyQualifiedName! : logger);
        builder.AddHocon($"akka.loggers = [{string.Join(", ", replaced.Select(HoconText.Quoted))}]", HoconAddMode.Prepend);
    }

    /// <summary>The instance of an ActorSystem.</summary>
    public static QuietLog Of(ActorSystem system) => system.WithExtension<QuietLog, Provider>();

    /// <summary>This process's node; null until a group runs.</summary>
    private RaftMember? Self => NodeAt(system.Provider.DefaultAddress);

    /// <summary>Returns the node of a group that has an address; null if it is another process.</summary>
    private RaftMember? NodeAt(Address address) => SharedLinks.Of(system).Known.FirstOrDefault(
        node => node.Port == address.Port && string.Equals(node.Host, address.Host, StringComparison.OrdinalIgnoreCase));

    /// <summary>Logs that the node has started, and later that it stops.</summary>
    public void OnStarted()
    {
        deadLetterFilter.Tell(new DeadLetterFilter.SystemStarted());
        if (Self is not { } self) return;
        var log = Logging.GetLogger(system, typeof(QuietLog));
        log.Info("{Node} listens for the other nodes on {Address}", self.Id, self.Address);
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "raft-log-stop", () =>
        {
            log.Info("{Node} stops", self.Id);
            return Task.FromResult(Done.Instance);
        });
    }

    /// <summary>Starts with the ActorSystem, because other nodes send messages as soon as it listens.</summary>
    internal sealed class Provider : ExtensionIdProvider<QuietLog>
    {
        public override QuietLog CreateExtension(ExtendedActorSystem system)
        {
            var filter = system.SystemActorOf(ActorProps.Create(() => new DeadLetterFilter()), "raft-dead-letters");
            var log = new QuietLog(system, filter);
            NoiseFilter.Of(system)?.Start(
                address => log.NodeAt(address) is { } node ? node != log.Self : RemoteClients.Of(system).Contains(address),
                () => system.EventStream.LogLevel == LogLevel.DebugLevel);
            var reporter = system.SystemActorOf(ActorProps.Create(() => new PeerReporter(log.NodeAt)), "raft-peers");
            system.EventStream.Subscribe(reporter, typeof(AssociationEvent));
            return log;
        }
    }
}
