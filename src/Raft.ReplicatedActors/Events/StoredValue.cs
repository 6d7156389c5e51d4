using System.Reflection;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>An event or an effect as it is stored. It finds the type that wrote it, and never settles for a likely one.</summary>
/// <param name="Name">The short name of that type.</param>
/// <param name="Type">The rest of its name; null from an earlier release, or if a [StoredName] says all.</param>
/// <param name="Payload">The bytes.</param>
internal readonly record struct StoredValue(string Name, QualifiedType? Type, ByteString Payload)
{
    public string FullName => Type?.Name ?? Name;

    /// <summary>Returns the types of this program that may have written the value.</summary>
    /// <param name="codec">The program's codec.</param>
    /// <param name="wanted">Types that the assemblies may not mention.</param>
    /// <param name="assemblies">The assemblies that know the other types.</param>
    /// <returns>The types, and whether it is certain. Then they all have one full name.</returns>
    public (Type[] Types, bool IsCertain) Identify(IRaftCodec codec, IEnumerable<Type> wanted, Assembly[] assemblies)
    {
        var (name, full) = (Name, FullName);
        Type[] known =
        [
            .. wanted.Concat(ProgramTypes.Named(name, assemblies)).Concat(ProgramTypes.Named(full, assemblies))
                .Where(type => !type.IsAbstract || wanted.Contains(type))
                .Distinct(),
        ];
        if (Array.FindAll(known, type => StoredName.Of(type).Full == full) is [_, ..] exact) return (exact, true);
        var named = Array.FindAll(known, type => StoredName.Of(type).Short == name);
        return Type is null ? Unqualified(codec, named) : Moved(codec, named, Type);
    }

    /// <summary>The sentence for a value whose type is not certain.</summary>
    public ActorDefinitionException Doubt(string what, Type[] types) => new(
        $"The stored {what} {FullName} may or may not be a {string.Join(" or a ", types.Select(t => StoredName.Of(t).Full))}: "
        + (Type is null && Array.Exists(types, type => type.IsGenericType)
            ? "an earlier release wrote it, so read it with the types as they were then."
            : $"give its class [StoredName(\"{FullName.Split('<')[0]}\")]."));

    private static bool AreOne(Type[] types) => types.DistinctBy(StoredName.Of).Count() == 1;

    private static bool HasAllOf(JsonElement stored, JsonElement read) => stored.ValueKind == read.ValueKind
        && stored.ValueKind switch
        {
            JsonValueKind.Object => stored.EnumerateObject()
                .All(member => read.TryGetProperty(member.Name, out var same) && HasAllOf(member.Value, same)),
            JsonValueKind.Array => stored.GetArrayLength() == read.GetArrayLength()
                && stored.EnumerateArray().Zip(read.EnumerateArray(), HasAllOf).All(has => has),
            _ => JsonElement.DeepEquals(stored, read),
        };

    /// <summary>
    /// Of several types with the name, each that keeps all of the value may be the one: an exact fit proves nothing, because
    /// the true type may have gained a member since. A generic type always has rivals, because generic methods make
    /// instantiations that no assembly lists.
    /// </summary>
    private (Type[], bool) Unqualified(IRaftCodec codec, Type[] named)
    {
        var value = this;
        if (named.Length == 0) return (named, true);
        if (AreOne(named)) return (named, !named[0].IsGenericType || Fits(codec, named[0]));
        var fitting = Array.FindAll(named, type => value.Fits(codec, type));
        return fitting.Length > 0 ? (fitting, AreOne(fitting)) : (named, false);
    }

    /// <summary>A type has moved if it alone has taken the place of the stored one among the types of its name.</summary>
    private (Type[], bool) Moved(IRaftCodec codec, Type[] named, QualifiedType stored)
    {
        var local = StoredName.LocalOf(stored.Name);
        var heirs = Array.FindAll(
            named, type => StoredName.Of(type) is var name && name.Local == local && !stored.Namesakes.Contains(name.Full));
        if (heirs.Length == 0) return (heirs, true);
        var othersStay = stored.Namesakes.All(other => Array.Exists(named, type => StoredName.Of(type).Full == other));
        return (heirs, AreOne(heirs) && othersStay && (StoredName.IsGiven(heirs[0]) || Fits(codec, heirs[0])));
    }

    /// <summary>Whether a type keeps all that is stored. It may have more.</summary>
    private bool Fits(IRaftCodec codec, Type type)
    {
        try
        {
            var again = EventType.Of(type).Rewrite(codec, Payload.Memory);
            if (again.Span.SequenceEqual(Payload.Span)) return true;
            using JsonDocument stored = JsonDocument.Parse(Payload.Memory), read = JsonDocument.Parse(again);
            return HasAllOf(stored.RootElement, read.RootElement);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A codec or a constructor may throw anything at the bytes of another type.
            return false;
        }
    }
}
