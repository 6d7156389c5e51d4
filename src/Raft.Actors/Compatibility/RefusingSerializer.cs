using System.ComponentModel;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Serialization;

/// <summary>Replaces Akka.NET's JSON serializer in <c>akka.actor.serializers.json</c>, and refuses everything.</summary>
/// <param name="system">The ActorSystem.</param>
[Obsolete("Use a serializer of your own in akka.actor.serializers.json.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RefusingSerializer(ExtendedActorSystem system) : Serializer(system)
{
    /// <summary>Akka.NET calls this constructor if the serializer has settings, as that for JSON does.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="settings">Not used.</param>
    public RefusingSerializer(ExtendedActorSystem system, Config settings)
        : this(system) => ArgumentNullException.ThrowIfNull(settings);

    /// <summary>The id of the JSON serializer, so that messages which name it end here.</summary>
    public override int Identifier => 1;

    /// <inheritdoc/>
    public override bool IncludeManifest => false;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) =>
        throw new SerializationException($"{obj.GetType()} has no serializer, and JSON is not allowed.");

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, Type? type) => throw new SerializationException("JSON is not allowed.");
}
