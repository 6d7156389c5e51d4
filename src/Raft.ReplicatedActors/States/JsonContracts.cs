using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// The program's JSON options, with contracts that keep more. There are three sets, because a converter costs time and disables
/// features of System.Text.Json, so each set has only those that it needs.
/// </summary>
internal sealed class JsonContracts
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonContracts> Known = [];

    private readonly JsonSerializerOptions _plain;
    private readonly bool _runsHooks;
    private readonly ConcurrentDictionary<string, bool> _discriminators = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, StoredType> _types = new();
    private readonly ConcurrentDictionary<Type, TypeGraph> _graphs = new();
    private readonly ConcurrentDictionary<(JsonConverter? Converter, bool IsLenient), JsonSerializerOptions> _variants = new();

    private JsonContracts(JsonSerializerOptions plain, bool runsHooks = true)
    {
        (_plain, _runsHooks) = (plain, runsHooks);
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

    /// <summary>The same contracts without the program's <see cref="TypeGraph.HasHooks">hooks</see>.</summary>
    public JsonContracts WithoutHooks => field ??= new JsonContracts(_plain, runsHooks: false);

    /// <summary>With <c>$id</c> and <c>$ref</c>, no part of the JSON can be read or moved by itself.</summary>
    public bool HasReferences => _plain.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;

    /// <summary>Whether the program's options ask for <see cref="OmittedDefaults"/>.</summary>
    public bool AsksToOmit => _plain.DefaultIgnoreCondition != JsonIgnoreCondition.Never;

    public static JsonContracts Of(JsonRaftCodec codec) => Known.GetValue(codec.Options, plain => new JsonContracts(plain));

    /// <summary>How deep JSON may be nested. In the options, 0 stands for the default.</summary>
    public static int MaxDepthOf(JsonSerializerOptions options) => options.MaxDepth > 0 ? options.MaxDepth : 64;

    /// <summary>Whether a property of this name says which derived type an object has.</summary>
    public bool IsDiscriminator(string name) => _discriminators.ContainsKey(name);

    public StoredType TypeOf(Type type) => _types.GetOrAdd(type, static (one, self) => self.NewType(one), this);

    public TypeGraph GraphOf(Type root) => _graphs.GetOrAdd(root, static (one, self) => self.NewGraph(one), this);

    /// <summary>Returns options that write the value of a member by itself, with the member's converter if it has one.</summary>
    public JsonSerializerOptions WritingWith(JsonConverter? converter) =>
        converter is null ? Writing : Variant(converter, isLenient: false);

    /// <summary>Returns such options that also read a scalar in any of its spellings.</summary>
    public JsonSerializerOptions Lenient(JsonConverter? converter) => Variant(converter, isLenient: true);

    private JsonSerializerOptions Variant(JsonConverter? converter, bool isLenient) =>
        _variants.GetOrAdd((converter, isLenient), key =>
        {
            var options = new JsonSerializerOptions(Writing);
            if (key.Converter is not null) options.Converters.Insert(0, key.Converter);
            if (key.IsLenient) options.NumberHandling |= JsonNumberHandling.AllowReadingFromString;
            return options;
        });

    private TypeGraph NewGraph(Type root) => new(TypeOf(root), Writing.GetTypeInfo(root));

    /// <summary>A boxed value of a nullable type is one of the underlying type.</summary>
    private StoredType NewType(Type type)
    {
        var json = Writing.GetTypeInfo(type);
        return Nullable.GetUnderlyingType(type) is { } underlying && Fields.IsOfDotNet(json.Converter.GetType())
            ? TypeOf(underlying)
            : new StoredType(json, this);
    }

    private JsonSerializerOptions Derive(Func<Type, JsonSerializerOptions, JsonTypeInfo> contract)
    {
        var options = new JsonSerializerOptions(_plain)
        {
            TypeInfoResolver = new Resolver(contract),
            NumberHandling = _plain.NumberHandling | JsonNumberHandling.AllowNamedFloatingPointLiterals,

            // The policy changes keys as they are written, and nothing changes them back.
            DictionaryKeyPolicy = null,
            DefaultIgnoreCondition = JsonIgnoreCondition.Never,
        };
        options.Converters.Add(ReferenceConverter.Instance);
        options.Converters.Add(ProtobufConverter.Instance);
        options.MakeReadOnly();
        return options;
    }

    private JsonTypeInfo ForWriting(Type type, JsonSerializerOptions options)
    {
        var json = Find(type, options);
        var shape = HasReferences ? null : ShapeOf(json);
        json = shape?.AsPairs(options) ?? json;
        if (json.PolymorphismOptions is { } polymorphism) _discriminators[polymorphism.TypeDiscriminatorPropertyName] = true;
        if (HasProperties(json)) OmittedDefaults.Overrule(json);
        if (HasProperties(json)) LazyMembers.LeaveUnfilled(json);
        if (HasProperties(json)) ComputedMembers.MakeOptional(json);
        Doubts.AddTo(json, shape);
        return json;
    }

    private JsonTypeInfo ForReading(Type type, JsonSerializerOptions options, bool hasComparers)
    {
        var json = Find(type, options);
        bool IsConverted(CollectionShape? shape) =>
            shape is not null && !HasReferences && (hasComparers || shape.NeedsConverter || shape.AsPairs(options) is not null);
        if (ShapeOf(json) is { } own && IsConverted(own)) return own.Contract(options);
        OrdinaryTypes.KeepOrderOfStack(json);
        if (!HasProperties(json)) return json;
        foreach (var property in json.Properties)
        {
            if (CollectionShape.Of(property.PropertyType) is { } shape)
                OrdinaryTypes.KeepComparer(json, property, shape, IsConverted(shape));
        }

        UnknownNames.CollectIn(json);
        return json;
    }

    private JsonTypeInfo Find(Type type, JsonSerializerOptions options)
    {
        HotReload.OfProcess?.Watch(type);
        var json = _plain.TypeInfoResolver?.GetTypeInfo(type, options) ?? Reflection.GetTypeInfo(type, options)!;
        if (json.Kind == JsonTypeInfoKind.Union) throw new ActorDefinitionException(UnwrittenMembers.OfUnion(type));
        if (!_runsHooks && json.Kind != JsonTypeInfoKind.None) (json.OnDeserialized, json.OnSerializing) = (null, null);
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
