using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Finds the serializers of an ActorSystem in its settings, because Akka.NET does not list them.</summary>
internal static class KnownSerializers
{
    /// <summary>Returns new instances, one for each name.</summary>
    public static SerializerDetails[] Of(ActorSystem system)
    {
        var setup = system.Settings.Setup.Get<SerializationSetup>();
        var inCode = setup.HasValue ? setup.Value.CreateSerializers((ExtendedActorSystem)system) : [];
        var inHocon =
            from named in system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable()
            let type = Type.GetType(named.Value.GetString())
            where type is not null && inCode.All(one => one.Alias != named.Key)
            select SerializerDetails.Create(named.Key, Create(system, named.Key, type), []);
        return [.. inHocon, .. inCode];
    }

    private static Serializer Create(ActorSystem system, string name, Type type)
    {
        var own = system.Settings.Config.GetConfig($"akka.actor.serialization-settings.{name}");
        return (Serializer)Activator.CreateInstance(type, own.IsNullOrEmpty() ? [system] : [system, own])!;
    }
}
