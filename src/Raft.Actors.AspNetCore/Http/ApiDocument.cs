using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.OpenApi;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Adds routes to an OpenAPI document.</summary>
internal static class ApiDocument
{
    private const string Binary = "application/octet-stream";
    private const string Json = "application/json";
    private const string Problem = "application/problem+json";

    /// <summary>Adds the documentation of a route to the document, and holds requests for changes to it.</summary>
    public static TBuilder Documented<TBuilder>(this TBuilder route, RouteDocument document)
        where TBuilder : IEndpointConventionBuilder
    {
        route.WithTags(document.Tag).WithSummary(document.Summary);
        if (document.Description is { } description) route.WithDescription(description);
        if (document.NotModified is not null) route.Answers(StatusCodes.Status304NotModified, typeof(void));
        foreach (var status in document.Problems.Keys) route.Answers(status, typeof(ProblemDetails), Problem);
        route.Add(endpoint =>
        {
            const int Status = StatusCodes.Status400BadRequest;
            if (RequestContract.TryEnforce(endpoint, document) && !document.Problems.ContainsKey(Status))
                endpoint.Metadata.Add(new ProducesResponseTypeMetadata(Status, typeof(ProblemDetails), [Problem]));
        });
        return route.AddOpenApiOperationTransformer((operation, _, _) =>
        {
            operation.OperationId = document.Id;
            Describe(operation, document);
            return Task.CompletedTask;
        });
    }

    /// <summary>Adds a parameter to the documentation of routes.</summary>
    public static TBuilder WithParameter<TBuilder>(this TBuilder routes, Func<OpenApiParameter> parameter)
        where TBuilder : IEndpointConventionBuilder =>
        routes.WithMetadata(parameter()).AddOpenApiOperationTransformer((operation, _, _) =>
        {
            operation.Parameters = [.. operation.Parameters ?? [], parameter()];
            return Task.CompletedTask;
        });

    /// <summary>Declares a response, as <c>Produces</c> does for route handlers.</summary>
    public static TBuilder Answers<TBuilder>(this TBuilder route, int status, Type type, params string[] contentTypes)
        where TBuilder : IEndpointConventionBuilder =>
        route.WithMetadata(new ProducesResponseTypeMetadata(status, type, contentTypes));

    /// <summary>Describes a query parameter.</summary>
    public static OpenApiParameter Query(string name, string description, OpenApiSchema schema, JsonNode? example = null) =>
        Optional(ParameterLocation.Query, name, description, schema, example);

    /// <summary>Describes a query parameter that is true or false, and false if it is missing.</summary>
    public static OpenApiParameter Flag(string name, string description) =>
        Query(name, description, new OpenApiSchema { Type = JsonSchemaType.Boolean, Default = JsonValue.Create(false) });

    /// <summary>Describes a path parameter.</summary>
    public static OpenApiParameter Path(string name, string description, string example) =>
        Required(name, description, Text(), example, ParameterLocation.Path);

    /// <summary>Describes a parameter that a request must have.</summary>
    public static OpenApiParameter Required(
        string name, string description, OpenApiSchema schema, JsonNode example,
        ParameterLocation place = ParameterLocation.Query) =>
        new() { Name = name, In = place, Required = true, Description = description, Schema = schema, Example = example };

    /// <summary>Describes a request header.</summary>
    public static OpenApiParameter Header(string name, string description, JsonNode? example = null) =>
        Optional(ParameterLocation.Header, name, description, Text(), example);

    /// <summary>The JSON body of a POST without content: <c>{}</c>.</summary>
    public static OpenApiSchema EmptyObject() => new() { Type = JsonSchemaType.Object };

    /// <summary>When a POST is refused because of its content type.</summary>
    public const string NotJson =
        "The content type is not `application/json`; only a program's POST without a body needs none. Nothing was changed.";

    /// <summary>The schema of any text.</summary>
    public static OpenApiSchema Text(string? description = null) =>
        new() { Type = JsonSchemaType.String, Description = description };

    /// <summary>The schema of an object that has no other fields than these.</summary>
    public static OpenApiSchema Fields(string[] required, params (string Name, OpenApiSchema Schema)[] fields) => new()
    {
        Type = JsonSchemaType.Object,
        AdditionalPropertiesAllowed = false,
        Required = required is [] ? null : required.ToHashSet(),
        Properties = fields.ToDictionary(one => one.Name, IOpenApiSchema (one) => one.Schema),
    };

    /// <summary>The schema of a whole number.</summary>
    public static OpenApiSchema Integer(string? description = null, long? standard = null) =>
        new() { Type = JsonSchemaType.Integer, Format = "int64", Description = description, Default = standard };

    /// <summary>
    /// Puts the example into the schema: Swagger UI pre-fills a parameter's own example even for optional parameters.
    /// </summary>
    private static OpenApiParameter Optional(
        ParameterLocation where, string name, string description, OpenApiSchema schema, JsonNode? example)
    {
        if (example is not null) schema.Examples = [example];
        return new OpenApiParameter { Name = name, In = where, Description = description, Schema = schema };
    }

    private static void Describe(OpenApiOperation operation, RouteDocument document)
    {
        // ASP.NET Core has found those of the path; the document describes them better.
        operation.Parameters =
            [.. document.Parameters, .. operation.Parameters?.Where(p => p.In != ParameterLocation.Path) ?? []];
        if (document.Body is not null) operation.RequestBody = BodyOf(document, document.BodyType ?? Binary, Bytes());
        if (document.JsonBody is { } json) operation.RequestBody = BodyOf(document, Json, json);

        foreach (var (status, response) in operation.Responses ?? [])
            Describe((OpenApiResponse)response, status, document);
    }

    private static OpenApiRequestBody BodyOf(RouteDocument document, string type, OpenApiSchema schema) => new()
    {
        Description = document.Body,
        Required = true,
        Content = new Dictionary<string, IOpenApiMediaType>
        {
            [type] = new OpenApiMediaType { Schema = schema, Example = document.BodyExample },
        },
    };

    private static void Describe(OpenApiResponse response, string status, RouteDocument document)
    {
        var code = int.Parse(status, CultureInfo.InvariantCulture);
        response.Description = code switch
        {
            _ when IsGood(code) => document.Answer,
            StatusCodes.Status304NotModified => document.NotModified,
            StatusCodes.Status400BadRequest => document.Problems.GetValueOrDefault(code, RequestContract.Broken),
            _ => document.Problems[code],
        };
        if (!IsGood(code))
        {
            if (response.Content?.TryGetValue(Problem, out var body) == true)
                ((OpenApiMediaType)body).Example = ExampleOf(document, code);
            return;
        }

        response.Headers = document.Headers.ToDictionary(h => h.Key, IOpenApiHeader (h) => h.Value);
        foreach (var (type, media) in response.Content?.Select(one => (one.Key, (OpenApiMediaType)one.Value)) ?? [])
        {
            media.Example = JsonSerializer.SerializeToNode(document.Example, JsonSerializerOptions.Web);
            if (type == Binary) media.Schema = Bytes();
        }
    }

    private static JsonNode? ExampleOf(RouteDocument document, int status) =>
        (document.ProblemExamples.GetValueOrDefault(status) ?? ProblemExample.Usual.GetValueOrDefault(status)) is { } one
            ? JsonSerializer.SerializeToNode(KnownProblems.Problem(status, one.Title, one.Detail), JsonSerializerOptions.Web)
            : null;

    private static bool IsGood(int code) => code is >= StatusCodes.Status200OK and < StatusCodes.Status300MultipleChoices;

    private static OpenApiSchema Bytes() => new() { Type = JsonSchemaType.String, Format = "binary" };
}
