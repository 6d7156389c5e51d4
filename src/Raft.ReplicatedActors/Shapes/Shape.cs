using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>What a type looks like as JSON. Journals contain this as text: properties are added, never renamed.</summary>
/// <param name="Root">The name of the type. A name ends with '?' if it is that of a nullable value type.</param>
/// <param name="Types">The objects, collections and enums by their names. Any other name is one of <see cref="Scalars"/>.</param>
internal sealed record Shape(string Root, SortedDictionary<string, ShapeType>? Types = null)
{
    /// <summary>The name of a type whose JSON the program decides, by a converter or a codec.</summary>
    public const string Any = "any";

    public static Shape Unknown { get; } = new(Any);

    /// <summary>Like <see cref="ShapeType.Tuples"/>, for the tuples in the root's own type.</summary>
    public string?[]? Tuples { get; init; }

    /// <summary>
    /// Whether the program asks JSON to omit null or default values, which are written all the same. Up to release 0.5 they were
    /// omitted, so this gives the values that are complete another shape.
    /// </summary>
    public bool WritesDefaults { get; init; }

    /// <summary>Returns a stored shape; <see cref="Unknown"/> if the text is not one.</summary>
    public static Shape Parse(ByteString text)
    {
        try
        {
            var shape = JsonSerializer.Deserialize(text.Span, ShapeJson.Default.Shape);
            return shape?.IsValid() == true ? shape : Unknown;
        }
        catch (JsonException)
        {
            return Unknown;
        }
    }

    /// <summary>Whether no name is null, which JSON allows.</summary>
    public bool IsValid() => Root is not null && Types?.Values.All(type => type is not null && type.IsValid()) != false;

    /// <summary>Whether a member of this name is written but never read, wherever it is, and so holds no data.</summary>
    public bool Computes(string member) => Types is not null
        && Types.Values.Any(type => type.Ignored?.Contains(member) == true)
        && !Types.Values.Any(type => type.Members?.ContainsKey(member) == true);

    public ByteString ToText() => ByteString.CopyFrom(JsonSerializer.SerializeToUtf8Bytes(this, ShapeJson.Default.Shape));
}

/// <summary>An object, a collection or an enum within a <see cref="Shape"/>.</summary>
internal sealed class ShapeType
{
    /// <summary>For an object: the types of the members that are read, by their names in JSON.</summary>
    public SortedDictionary<string, string>? Members { get; set; }

    /// <summary>The members that the type has, but does not read.</summary>
    public string[]? Ignored { get; set; }

    /// <summary>Those of them that it computes. It has given up the others.</summary>
    public string[]? Computed { get; set; }

    public string[]? Required { get; set; }

    /// <summary>Within a message or an effect: see <see cref="DefaultArguments"/>.</summary>
    public SortedDictionary<string, string>? Defaults { get; set; }

    public bool IgnoresCase { get; set; }

    public bool Abstract { get; set; }

    /// <summary>The member that says which of the derived types an object has.</summary>
    public string? Discriminator { get; set; }

    /// <summary>The derived types, by the values of that member.</summary>
    public SortedDictionary<string, string>? Derived { get; set; }

    /// <summary>For a dictionary: the type of its keys.</summary>
    public string? Keys { get; set; }

    /// <summary>For a collection: the type of its elements or values.</summary>
    public string? Items { get; set; }

    /// <summary>Whether the collection is a set.</summary>
    public bool Unique { get; set; }

    /// <summary>Whether the collection is a stack. Null for the other ones of .NET, and up to release 0.5.</summary>
    public bool? Stack { get; set; }

    /// <summary>Whether the elements of the collection may be rows.</summary>
    public bool Rows { get; set; }

    /// <summary>For an enum: the numbers of its members.</summary>
    public SortedDictionary<string, decimal>? Numbers { get; set; }

    /// <summary>For an enum that is written as text: the texts of its members.</summary>
    public SortedDictionary<string, string>? Texts { get; set; }

    public bool Flags { get; set; }

    /// <summary>For the members whose types have tuples: the names of all their elements, of which JSON has none.</summary>
    public SortedDictionary<string, string?[]>? Tuples { get; set; }

    /// <summary>For a reference to an actor: the interfaces that it may have.</summary>
    public string[]? Actors { get; set; }

    public bool IsValid() => Tuples?.ContainsValue(null!) != true
        && new IEnumerable<string?>?[] { Members?.Values, Ignored, Required, Derived?.Values, Texts?.Values, Actors }
            .All(names => names?.Contains(null) != true);
}

/// <summary>A type at some place of a shape.</summary>
/// <param name="Shape">The shape.</param>
/// <param name="Reference">The type's name, as its user has it.</param>
internal readonly record struct TypeInShape(Shape Shape, string Reference)
{
    public string Name => Reference.TrimEnd('?');

    /// <summary>Null for a scalar, and for <see cref="Shape.Any"/>.</summary>
    public ShapeType? Type => Shape.Types?.GetValueOrDefault(Name);

    public bool IsAny => Name == Shape.Any;

    /// <summary>Whether null can be read as it.</summary>
    public bool AcceptsNull => Reference.EndsWith('?') || (Type is { } type ? type.Numbers is null : !Scalars.IsValueType(Name));

    public bool IsStack =>
        Type?.Stack ?? (Name.Split('<')[0] is "Stack" or "ConcurrentStack" or "ImmutableStack" or "IImmutableStack");

    /// <summary>Whether it is a set in the order of its hash codes.</summary>
    public bool IsShuffled => Name.Split('<')[0] is "ImmutableHashSet" or "IImmutableSet" or "FrozenSet";

    public TypeInShape? Items => Of(Type?.Items);

    public TypeInShape? Keys => Of(Type?.Keys);

    public static TypeInShape RootOf(Shape shape) => new(shape, shape.Root);

    public TypeInShape? Member(string name) => Of(Type?.Members?.GetValueOrDefault(name) ?? (Type is { IgnoresCase: true } type
        ? type.Members?.FirstOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value
        : null));

    /// <summary>Whether the object reads a member, or ignores it on purpose.</summary>
    public bool Knows(string name) => Member(name) is not null
        || Type?.Ignored?.Contains(name, Type.IgnoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal) == true;

    /// <summary>Whether the program says that it no longer has a name.</summary>
    public bool HasGivenUp(string name) => Member(name) is null && Knows(name) && Type!.Computed?.Contains(name) != true;

    public TypeInShape? Derived(string discriminator) => Of(Type?.Derived?.GetValueOrDefault(discriminator));

    private TypeInShape? Of(string? reference) => reference is null ? null : this with { Reference = reference };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(Shape))]
[JsonSerializable(typeof(List<ShapeEntry>))]
internal sealed partial class ShapeJson : JsonSerializerContext;
