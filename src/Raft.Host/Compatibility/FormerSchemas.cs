using Microsoft.OpenApi;

namespace Raft.Host.Compatibility;

/// <summary>The names that schemas had in the OpenAPI document of release 0.1. Generated clients have such classes.</summary>
internal static class FormerSchemas
{
    private static readonly (string Former, string Current)[] Names =
        [("ExaminationAnswer", "DiagnosticsAnswer"), ("MemberSightAnswer", "MemberViewAnswer")];

    public static void AddTo(OpenApiDocument document)
    {
        foreach (var (former, current) in Names)
        {
            document.AddComponent<IOpenApiSchema>(former, new OpenApiSchema
            {
                AllOf = [new OpenApiSchemaReference(current, document)],
                Deprecated = true,
                Description = $"The former name of `{current}`.",
            });
        }
    }
}
