using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// Finds the members that get a new value, such as an id or the date, at each reading of JSON that lacks them. Each query and
/// each replica would see another one. Thread-safe.
/// </summary>
/// <param name="codec">The program's codec, which is JSON.</param>
internal sealed class DrawnMembers(StateCodec codec)
{
    private static readonly MethodInfo ReadState = typeof(StateCodec).GetMethod(nameof(StateCodec.ReadState))!;

    private readonly ConcurrentDictionary<StoredMember, bool> _known = new();

    /// <summary>Returns the path of a member in which two results of the program's code differ; null if there is none.</summary>
    /// <param name="type">The type as which the results are stored.</param>
    /// <param name="name">The beginning of the path.</param>
    /// <param name="create">The code. It can't use rows, and if it throws, nothing is found.</param>
    public static string? In(StoredType? type, string name, Func<object?> create) => UserCode.OrDefault(() =>
    {
        using var rows = RowScopes.EnterNone();
        var difference = new Differences(keepsIdentity: false).Find(type, create(), create(), ValuePath.Root(name));
        return difference?.Split(' ').FirstOrDefault(word => word.StartsWith($"{name}.", StringComparison.Ordinal), name)
            .TrimEnd('.', ':');
    });

    /// <summary>The first object that lacks a member decides for all. A hook may rebuild a field that is never stored.</summary>
    /// <param name="owner">The type of the object.</param>
    /// <param name="member">The member.</param>
    /// <param name="stored">The object.</param>
    public bool Has(StoredType owner, StoredMember member, JsonElement stored)
    {
        if (_known.TryGetValue(member, out var known)) return known;
        ReadOnlyMemory<byte> bytes = JsonMarshal.GetRawUtf8Value(stored).ToArray();
        object? Read() => member.ValueIn(ReadState.MakeGenericMethod(owner.Type).Invoke(codec, [bytes, null])!);
        var isRebuilt = AllFields.IsOptional(member.Property) && owner.Type.IsAssignableTo(typeof(IJsonOnDeserialized));
        return _known[member] =
            !isRebuilt && (Initializers.Varies(member.Field) || In(member.Type, member.Name, Read) is not null);
    }
}
