using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>What JSON makes of an object without members.</summary>
/// <param name="Value">The object; null if it needs some of its members, such as required ones, or can't be read at all.</param>
/// <param name="Problem">Why the type can't be read at all, as with an unsuitable constructor; null if it can.</param>
internal readonly record struct EmptyObject(object? Value, string? Problem)
{
    public static EmptyObject Read(Type type, JsonSerializerOptions options)
    {
        try
        {
            return new(JsonSerializer.Deserialize("{}"u8, options.GetTypeInfo(type)), Problem: null);
        }
        catch (Exception e)
        {
            // A constructor may reject what an empty object does not have.
            return new(Value: null, e is InvalidOperationException or NotSupportedException ? e.Message : null);
        }
    }
}
