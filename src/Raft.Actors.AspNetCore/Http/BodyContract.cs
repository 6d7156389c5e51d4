using System.Text.Json;
using Microsoft.OpenApi;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Finds the fields of a JSON body that are unknown to its schema, repeated, or null. Wrong types and broken syntax are left to
/// the route, which has better advice.
/// </summary>
internal sealed class BodyContract
{
    private readonly string _path;
    private readonly string[] _names;
    private readonly BodyContract[] _fields;
    private readonly BodyContract? _items;
    private readonly JsonSchemaType _type;

    /// <param name="schema">The schema; null if the route has no body.</param>
    /// <param name="path">Where the value is in the body; empty for the body itself.</param>
    public BodyContract(IOpenApiSchema? schema, string path = "")
    {
        (_path, _type, _names) = (path, schema?.Type ?? JsonSchemaType.Object, [.. schema?.Properties?.Keys ?? []]);
        _fields = [.. _names.Select(name => new BodyContract(schema!.Properties![name], $"{path}.{name}".TrimStart('.')))];
        _items = schema?.Items is { } items ? new BodyContract(items, $"{path}[]") : null;
    }

    /// <summary>The names of the outermost fields.</summary>
    public IReadOnlyList<string> Fields => _names;

    /// <param name="json">The body.</param>
    /// <param name="unknown">Returns the problem of an unknown outermost field.</param>
    /// <exception cref="RequestProblemException">A part of the body would be ignored.</exception>
    public void Check(ReadOnlySpan<byte> json, Func<string, RequestProblemException> unknown)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            if (reader.Read()) CheckValue(ref reader, unknown);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The route reports it, unless it reads no body.
        }

        if (_names.Length == 0 && _items is null && !IsNothing(json))
            throw BadOption.Of("field", "This request takes no options in its body. Send {} or no body.");
    }

    /// <summary>Libraries differ in how they write that there are no options.</summary>
    private static bool IsNothing(ReadOnlySpan<byte> json) =>
        json.Trim("{}[]\" \t\r\n"u8) is var rest && (rest.IsEmpty || rest.SequenceEqual("null"u8));

    private void CheckValue(ref Utf8JsonReader reader, Func<string, RequestProblemException>? unknown = null)
    {
        if (reader.TokenType == JsonTokenType.StartObject && _type.HasFlag(JsonSchemaType.Object))
            CheckFields(ref reader, unknown);
        else if (reader.TokenType == JsonTokenType.StartArray && _items is not null)
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) _items.CheckValue(ref reader);
        else
            reader.Skip();
    }

    private void CheckFields(ref Utf8JsonReader reader, Func<string, RequestProblemException>? unknown)
    {
        Span<bool> isGiven = stackalloc bool[_names.Length];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var index = IndexOf(ref reader);
            if (index < 0) throw (unknown ?? Unknown)(reader.GetString()!);
            var field = _fields[index];
            if (isGiven[index]) throw BadOption.Of("field", $"The body has {field._path} twice. Use it once.");
            isGiven[index] = true;
            if (reader.Read() && reader.TokenType == JsonTokenType.Null && !field._type.HasFlag(JsonSchemaType.Null))
                throw BadOption.Of("field", $"The field {field._path} is null. Give it a value, or leave it out.");
            field.CheckValue(ref reader);
        }
    }

    /// <summary>The routes ignore the case of a name. The documented spelling is found without an allocation.</summary>
    private int IndexOf(ref Utf8JsonReader reader)
    {
        for (var i = 0; i < _names.Length; i++)
        {
            if (reader.ValueTextEquals(_names[i])) return i;
        }

        return _names.AsSpan().IndexOf(reader.GetString()!, StringComparer.OrdinalIgnoreCase);
    }

    private RequestProblemException Unknown(string name) =>
        BadOption.Unknown(_path, "field", name, _names.Select(known => ("field", known)));
}
