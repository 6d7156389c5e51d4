using System.Text.Json.Nodes;

namespace Raft.Releases.Hosts;

/// <summary>A schema of an OpenAPI 3.1 document.</summary>
internal sealed class Schema(JsonNode node)
{
    /// <summary>The name of the schema that this one stands for; null if it has its own definition.</summary>
    public string? Reference => ((string?)this["$ref"])?.Split('/')[^1];

    /// <summary>The JSON types besides null.</summary>
    public IEnumerable<string> Types => Words("type").Where(type => type != "null").Order(StringComparer.Ordinal);

    public bool IsNullable => Words("type").Contains("null") || Choices.Any(choice => new Schema(choice).IsNullable);

    /// <summary>The schemas of which a value has one, besides that of null.</summary>
    public IEnumerable<JsonNode> Alternatives => Choices.Where(choice => choice["type"]?.ToString() != "null");

    public JsonObject Fields => this["properties"]?.AsObject() ?? [];

    private IEnumerable<JsonNode> Choices => ((this["oneOf"] ?? this["anyOf"])?.AsArray() ?? []).OfType<JsonNode>();

    public JsonNode? this[string keyword] => (node as JsonObject)?[keyword];

    public static JsonNode Named(JsonNode document, string name) => document["components"]!["schemas"]![name]!;

    /// <summary>The values of a keyword that has one or several.</summary>
    public IEnumerable<string> Words(string keyword) => this[keyword] switch
    {
        null => [],
        JsonArray several => several.OfType<JsonNode>().Select(word => word.ToString()),
        var one => [one.ToString()],
    };
}
