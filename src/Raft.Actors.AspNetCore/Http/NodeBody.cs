using System.Text.Json;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>A request body that names one node, such as <c>{"to":"n2"}</c>.</summary>
/// <param name="field">The only field; <see cref="BodyContract"/> has refused all others.</param>
internal sealed class NodeBody(string field)
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false, MaxDepth = 8 };

    /// <summary>Reads the node.</summary>
    /// <exception cref="RequestProblemException">The body is not a valid object, or names no node.</exception>
    public NodeId Read(ReadOnlyMemory<byte> body) =>
        ReadIfAny(body) ?? throw Bad($"The body names no node. Send {{\"{field}\":\"n2\"}}.");

    /// <summary>Reads the node; null if the body is empty or names none.</summary>
    /// <exception cref="RequestProblemException">The body is not a valid object.</exception>
    public NodeId? ReadIfAny(ReadOnlyMemory<byte> body)
    {
        if (body.IsEmpty) return null;
        using var json = Parse(body);
        if (json.RootElement.ValueKind != JsonValueKind.Object)
            throw Bad($"The body must be a JSON object: {{\"{field}\":\"n2\"}}.");
        foreach (var given in json.RootElement.EnumerateObject()) return NodeOf(given.Value);
        return null;
    }

    private JsonDocument Parse(ReadOnlyMemory<byte> body)
    {
        try
        {
            return JsonDocument.Parse(body, Strict);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw NotJson();
        }
    }

    private NodeId? NodeOf(JsonElement node)
    {
        if (node.ValueKind == JsonValueKind.Null) return null;
        if (node.ValueKind != JsonValueKind.String)
            throw Bad($"\"{field}\" must be a string, the name of a node such as \"n2\".");
        try
        {
            return NodeId.Parse(node.GetString()!);
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            throw Bad(e is FormatException
                ? e.Message
                : $"\"{field}\" is not valid UTF-16. Use the name of a node such as \"n2\".");
        }
    }

    private RequestProblemException NotJson() => Bad($"The body is not valid JSON. Send {{\"{field}\":\"n2\"}}.");

    private static RequestProblemException Bad(string detail) => RequestProblemException.BadRequest("Invalid body", detail);
}
