using System.Text.Json.Nodes;
using Raft.Releases.Hosts;

namespace Raft.Releases.Surfaces;

/// <summary>What an OpenAPI document promises to a client, without its prose and its examples.</summary>
internal sealed class OpenApiFacts(JsonNode document)
{
    public IEnumerable<string> All =>
    [
        .. from path in Members(document["paths"])
           from operation in Members(path.Node)
           from fact in Operation($"{operation.Name.ToUpperInvariant()} {path.Name}", operation.Node)
           select fact,
        .. Members(document["components"]?["schemas"]).SelectMany(schema => Output($"schema {schema.Name}", schema.Node)),
    ];

    private static IEnumerable<(string Name, JsonNode Node)> Members(JsonNode? node) =>
        (node?.AsObject() ?? []).Select(member => (member.Key, member.Value!));

    private static IEnumerable<string> Response(string at, JsonNode response) =>
    [
        at,
        .. Members(response["headers"]).Select(header => $"{at} header {header.Name}"),
        .. Members(response["content"]).SelectMany(body => Output($"{at} {body.Name}", body.Node["schema"] ?? new JsonObject())),
    ];

    private static IEnumerable<string> Output(string at, JsonNode node)
    {
        var schema = new Schema(node);
        if (schema.IsNullable) yield return $"{at} requires a check for null";
        foreach (var fact in Value(at, schema, Output)) yield return fact;
        foreach (var field in schema.Fields.Select(field => field.Key).Except(schema.Words("required")))
            yield return $"{at} .{field} requires a check for absence";
    }

    private static IEnumerable<string> Value(string at, Schema schema, Func<string, JsonNode, IEnumerable<string>> inner)
    {
        if (schema.Alternatives.Any()) return schema.Alternatives.SelectMany(alternative => inner(at, alternative));
        var type = schema.Reference ?? string.Join(" or ", schema.Types.DefaultIfEmpty("anything"));
        return
        [
            schema["format"] is { } format ? $"{at} is {type} ({format})" : $"{at} is {type}",
            .. schema.Words("enum").Select(word => $"{at} may be {word}"),
            .. schema.Fields.SelectMany(field => inner($"{at} .{field.Key}", field.Value!)),
            .. schema["items"] is { } items ? inner($"{at} []", items) : [],
            .. schema["additionalProperties"] is JsonObject values ? inner($"{at} .*", values) : [],
        ];
    }

    private List<string> Operation(string route, JsonNode operation)
    {
        List<string> facts = [route];
        if (operation["operationId"] is { } id) facts.Add($"{route} is named {id}");
        foreach (var parameter in operation["parameters"]?.AsArray() ?? [])
        {
            var name = $"{parameter!["in"]} {parameter["name"]}";
            facts.AddRange(Input($"{route} {name}", parameter["schema"]!));
            if ((bool?)parameter["required"] == true) facts.Add($"{route} requires {name}");
        }

        var body = operation["requestBody"];
        if ((bool?)body?["required"] == true) facts.Add($"{route} requires a body");
        facts.AddRange(Members(body?["content"]).SelectMany(media => Input($"{route} body {media.Name}", media.Node["schema"]!)));
        facts.AddRange(Members(operation["responses"]).SelectMany(status => Response($"{route} {status.Name}", status.Node)));
        return facts;
    }

    private IEnumerable<string> Input(string at, JsonNode node)
    {
        var schema = new Schema(node);
        if (schema.Reference is { } name) return Input(at, Schema.Named(document, name));
        return
        [
            .. Value(at, schema, Input),
            .. schema.Words("required").Select(field => $"{at} requires .{field}"),
            .. schema.IsNullable ? [$"{at} may be null"] : Array.Empty<string>(),
        ];
    }
}
