using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// The program's JSON options, with contracts that keep more. There are three sets, because a converter costs time and disables
/// features of System.Text.Json, so each set has only those that it needs.
/// </summary>
internal sealed class JsonContracts
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonContracts> Known = [];

    private readonly JsonSerializerOptions _plain;
    private readonly ConcurrentDictionary<string, bool> _discriminators = new(StringComparer.Ordinal);

    private JsonContracts(JsonSerializerOptions plain)
    {
        _plain = plain;
        Writing = Derive(ForWriting);
        Reading = Derive((type, options) => ForReading(type, options, hasComparers: false));
        ReadingComparers = Derive((type, options) => ForReading(type, options, hasComparers: true));
    }

    /// <summary>For what a source-generated context lacks, such as the list in which a read-only collection is read.</summary>
    public static IJsonTypeInfoResolver Reflection { get; } = new DefaultJsonTypeInfoResolver();

    public JsonSerializerOptions Writing { get; }

    public JsonSerializerOptions Reading { get; }

    /// <summary>For JSON that has the marks of <see cref="KeyComparison"/>.</summary>
    public JsonSerializerOptions ReadingComparers { get; }

    /// <summary>With <c>$id</c> and <c>$ref</c>, no part of the JSON can be read or moved by itself.</summary>
    private bool HasReferences => _plain.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;

    public static JsonContracts Of(JsonRaftCodec codec) => Known.GetValue(codec.Options, plain => new JsonContracts(plain));

    /// <summary>Whether a property of this name says which derived type an object has.</summary>
    public bool IsDiscriminator(string name) => _discriminators.ContainsKey(name);

    private JsonSerializerOptions Derive(Func<Type, JsonSerializerOptions, JsonTypeInfo> contract)
    {
        var options = new JsonSerializerOptions(_plain)
        {
            TypeInfoResolver = new Resolver(contract),
            NumberHandling = _plain.NumberHandling | JsonNumberHandling.AllowNamedFloatingPointLiterals,
        };
        options.MakeReadOnly();
        return options;
    }

    private JsonTypeInfo ForWriting(Type type, JsonSerializerOptions options)
    {
        var json = Find(type, options);
        if (type == typeof(object) && _plain.ReferenceHandler is null) return Doubts.ForObject(json, _plain);
        if (json.PolymorphismOptions is { } polymorphism) _discriminators[polymorphism.TypeDiscriminatorPropertyName] = true;
        Doubts.AddTo(json, HasReferences ? null : ShapeOf(json));
        return json;
    }

    private JsonTypeInfo ForReading(Type type, JsonSerializerOptions options, bool hasComparers)
    {
        var json = Find(type, options);
        bool IsConverted(CollectionShape? shape) => shape is not null && !HasReferences && (hasComparers || shape.NeedsConverter);
        if (ShapeOf(json) is { } own && IsConverted(own)) return own.Contract(options);
        OrdinaryTypes.KeepOrderOfStack(json);
        if (!HasProperties(json)) return json;
        foreach (var property in json.Properties)
        {
            if (CollectionShape.Of(property.PropertyType) is { } shape)
                OrdinaryTypes.KeepComparer(json, property, shape, IsConverted(shape));
        }

        if (!HasReferences) UnknownNames.CollectIn(json);
        return json;
    }

    private JsonTypeInfo Find(Type type, JsonSerializerOptions options)
    {
        var json = _plain.TypeInfoResolver?.GetTypeInfo(type, options) ?? Reflection.GetTypeInfo(type, options)!;
        return HasProperties(json) ? OrdinaryTypes.WithAllMembers(json) : json;
    }

    private static bool HasProperties(JsonTypeInfo json) =>
        json.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(json.Type) is null;

    /// <summary>A collection for which the program has a converter is left to that.</summary>
    private static CollectionShape? ShapeOf(JsonTypeInfo json) =>
        json.Kind == JsonTypeInfoKind.None || json.PolymorphismOptions is not null ? null : CollectionShape.Of(json.Type);

    private sealed class Resolver(Func<Type, JsonSerializerOptions, JsonTypeInfo> contract) : IJsonTypeInfoResolver
    {
        public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options) => contract(type, options);
    }
}
