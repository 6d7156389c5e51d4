using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Raft.Releases.Hosts;

/// <summary>
/// Answers each route of some OpenAPI documents with every field that its schema has. A real node leaves lists empty and
/// objects null depending on the moment, so the fields that a command passes on could not be recorded from it.
/// </summary>
internal static class SampleServer
{
    /// <summary>Starts the server. Under /problem/STATUS all requests fail, and under /finding/SEVERITY the doctor's.</summary>
    public static async Task<WebApplication> StartAsync(params JsonNode[] documents)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var answers = documents.SelectMany(Answers).DistinctBy(answer => (answer.Method, answer.Path)).ToList();

        // An export asks for pages until one is the last.
        answers.Find(answer => answer.Path.EndsWith("/export", StringComparison.Ordinal)).Body?["next"] = null;
        foreach (var (method, path, body) in answers) app.MapMethods(path, [method], context => WriteAsync(context, body));
        app.Map("/problem/{status}/{**path}", (int status) => Results.Problem("As requested.", statusCode: status));
        app.Map("/proxy/{**path}", () => Results.StatusCode(StatusCodes.Status502BadGateway));
        app.Map("/finding/{severity}/api/doctor", (HttpContext context, string severity) =>
        {
            var doctor = answers.Single(answer => answer.Path == "/api/doctor").Body!.DeepClone();
            doctor["severity"] = severity;
            return WriteAsync(context, doctor);
        });
        await app.StartAsync();
        return app;
    }

    private static Task WriteAsync(HttpContext context, JsonNode? body) => context.Response.WriteAsJsonAsync(body);

    private static IEnumerable<(string Method, string Path, JsonNode? Body)> Answers(JsonNode document) =>
        from path in document["paths"]!.AsObject()
        from operation in path.Value!.AsObject()
        let success = operation.Value!["responses"]!.AsObject().First(response => response.Key.StartsWith('2')).Value!
        let schema = success["content"]?["application/json"]?["schema"]
        select (operation.Key.ToUpperInvariant(), path.Key, schema is null ? null : Sample(document, schema, []));

    private static JsonNode? Sample(JsonNode document, JsonNode node, string[] within)
    {
        var schema = new Schema(node);
        if (schema.Reference is { } name)
            return within.Contains(name) ? null : Sample(document, Schema.Named(document, name), [.. within, name]);
        if (schema.Alternatives.FirstOrDefault() is { } first) return Sample(document, first, within);
        return schema.Types.FirstOrDefault() switch
        {
            "object" => new JsonObject(schema.Fields.Select(f => KeyValuePair.Create(f.Key, Sample(document, f.Value!, within)))),
            "array" => Sample(document, schema["items"]!, within) is { } item ? new JsonArray(item) : [],
            "boolean" => false,
            "string" when (string?)schema["format"] == "date-time" => "2000-01-01T00:00:00Z",
            "string" when (string?)schema["format"] == "uuid" => $"{Guid.Empty}",
            "string" => schema["enum"]?[0]?.DeepClone() ?? "text",
            _ => 1,
        };
    }
}
