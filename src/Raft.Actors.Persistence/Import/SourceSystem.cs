using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Serialization;
using Akka.Serialization;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Persistence.Clients;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// A local ActorSystem in which the application's plugins return what they have stored. A plugin has no call for that, so this
/// system has no replay filter, its adapters change nothing, and its serializers return the bytes.
/// </summary>
internal static class SourceSystem
{
    private const string Alone = """
        akka {
          extensions = []
          loggers = []
          loglevel = OFF
          stdout-loglevel = OFF
          log-serializer-override-on-start = off
          actor { provider = local, serialize-messages = off, serialize-creators = off }
          coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
          persistence { journal.auto-start-journals = [], snapshot-store.auto-start-snapshot-stores = [] }
        }
        """;

    public static ActorSystem Start(ActorSystem application, string journal, SourceQuery query)
    {
        var config = application.Settings.Config;
        var unchanged = HoconText.Quoted(typeof(Unchanged).AssemblyQualifiedName!);
        var adapters = (config.GetConfig($"{journal}.event-adapters") ?? Config.Empty).AsEnumerable()
            .Select(adapter => $"{journal}.event-adapters.{HoconText.Quoted(adapter.Key)} = {unchanged}");
        var own = ConfigurationFactory.ParseString(
            string.Join('\n', [Alone, $"{journal}.replay-filter.mode = off", query.Settings, .. adapters]));
        var known = KnownSerializers.Of(application).Where(one => one.Serializer is not PersistenceSnapshotSerializer);
        var serializers = SerializationSetup.Create(system =>
            [.. known.Select(one => SerializerDetails.Create(one.Alias, new AsStored(system, one.Serializer), one.UseFor))]);
        var setup = application.Settings.Setup.And(BootstrapSetup.Create().WithConfig(own.WithFallback(config))).And(serializers);

        // The source can be the journal of the nodes, whose folder the application has locked.
        if (JournalSetup.JournalOf(application) is { } opened)
            setup = setup.And(new JournalSetup(_ => opened, JournalSetup.FolderOf(application)));
        return ActorSystem.Create(application.Name, setup);
    }

    private sealed class Unchanged : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt;

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(evt);
    }

    /// <summary>Stands in for a serializer. It opens only the envelope in which some journals store an event.</summary>
    private sealed class AsStored(ExtendedActorSystem reader, Serializer original) : SerializerWithStringManifest(reader)
    {
        public override int Identifier => original.Identifier;

        public override object FromBinary(byte[] bytes, string manifest) =>
            original is PersistenceMessageSerializer && IsEnvelope(manifest)
                ? new PersistenceMessageSerializer(system).FromBinary<Persistent>(bytes)
                : Payloads.Of(Identifier, manifest, bytes);

        public override string Manifest(object o) => Akka.Serialization.Serialization.ManifestFor(original, o);

        public override byte[] ToBinary(object obj) => original.ToBinary(obj);

        private static bool IsEnvelope(string manifest) =>
            string.IsNullOrEmpty(manifest) || typeof(IPersistentRepresentation).IsAssignableFrom(Type.GetType(manifest));
    }
}
