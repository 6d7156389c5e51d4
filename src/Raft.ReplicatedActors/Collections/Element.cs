using System.Runtime.InteropServices;
using System.Text.Json;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Collections;

/// <summary>An element of a stored collection: as a row, as an object, or both.</summary>
internal sealed class Element<T>
{
    /// <summary>Null for an element that has never been stored.</summary>
    public ElementRow? Row { get; set; }

    /// <inheritdoc cref="ElementRow.Name"/>
    public string Name { get; init; } = "";

    public bool IsLoaded { get; private set; }

    public T Value { get; private set; } = default!;

    /// <summary>The members that another build has stored, and this one lacks.</summary>
    private object? Unknown { get; set; }

    /// <summary>The hash of the value at the last look; null before that.</summary>
    private ulong? Hash { get; set; }

    /// <summary>Returns a new element. It keeps the unknown members of the one that it replaces, as in any state.</summary>
    public static Element<T> Of(T value, string name = "", Element<T>? replaced = null) =>
        new() { Value = value, Name = name, IsLoaded = true, Unknown = replaced?.Unknown };

    /// <summary>Reads an element of an ordinary collection.</summary>
    public static Element<T> Read(ref Utf8JsonReader json, JsonSerializerOptions options, string name = "", int? index = null)
    {
        var start = json;
        var element = Of(JsonSerializer.Deserialize<T>(ref json, options)!, name);
        if (start.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray)
            || RowScopes.Current is not { KeepsChanges: true } scope)
            return element;

        // Once the element is a row, its state can't keep its unknown members for it.
        using var stored = JsonDocument.ParseValue(ref start);
        var row = new ElementRow { Value = ByteString.CopyFrom(JsonMarshal.GetRawUtf8Value(stored.RootElement)) };
        row.Name = name;
        element.Unknown = UserCode.OrDefault(() => scope.Adopt(element.Value, row, index));
        return element;
    }

    /// <summary>
    /// A whole state keeps the members that this build lacks. The results and messages of a handler don't show them.
    /// </summary>
    public void Write(Utf8JsonWriter json, JsonSerializerOptions options)
    {
        if (Unknown is not null && RowScopes.IsEntered && RowScopes.Current is { IsHashing: false } scope)
            json.WriteRawValue(scope.Encode(Value, Unknown).Value.Span);
        else JsonSerializer.Serialize(json, Value, options);
    }

    /// <summary>About its memory once it is loaded from its row.</summary>
    public long Bytes => 384 + (3L * Row!.Value.Length);

    /// <summary>Gives it the object that the program still has from an earlier reading.</summary>
    public void Revive(object value) => (Value, IsLoaded) = ((T)value, true);

    public Element<T> Load(IRowScope scope)
    {
        (Value, Unknown, IsLoaded) = (scope.Decode<T>(Row!, out var unknown), unknown, true);
        return this;
    }

    /// <summary>Whether the value has changed since the last look.</summary>
    public bool Look(IRowScope scope)
    {
        (var former, Hash) = (Hash, scope.HashOf(Value));
        return former is not null && former != Hash;
    }

    /// <summary>Returns the row to store under a key; null if that has it already.</summary>
    public ElementRow? ChangeAt(string key, IRowScope scope)
    {
        var row = Row is null || (IsLoaded && !scope.IsValue<T>()) ? scope.Encode(Value, Unknown) : Row;
        return Row?.Key == key && IsStored(row, scope) ? null : new ElementRow(row) { Key = key, Name = Name };
    }

    /// <summary>After a deploy, reading a large collection must not rewrite it.</summary>
    private bool IsStored(ElementRow row, IRowScope scope) => row.Value == Row!.Value
        || ((row.Shape != Row.Shape || scope.HasComputed<T>())
            && row.Value == scope.Encode(scope.Decode<T>(Row, out var unknown), unknown).Value);
}
