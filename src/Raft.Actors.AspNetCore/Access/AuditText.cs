using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Formatting;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Says in one line what a request asks for. Keys appear as people write them, and values never.</summary>
internal static class AuditText
{
    /// <summary>Two parts fit into a record.</summary>
    private const int MaxPartBytes = 400;

    /// <param name="request">The request.</param>
    /// <param name="details">What its body says.</param>
    /// <param name="hasQuery">Whether to include the query.</param>
    public static string Of(HttpRequest request, string details, bool hasQuery)
    {
        var parameters = request.Query.SelectMany(parameter => parameter.Value, (parameter, value) => $"{parameter.Key}={value}");
        var query = hasQuery && request.Query.Count > 0 ? $"?{string.Join('&', parameters)}" : "";
        var line = Short($"{request.Method} {PathOf(request)}{query}");
        return details.Length == 0 ? line : $"{line} {Short(details)}";
    }

    /// <summary>The body says which node or token is meant. Spaces and escapes could push that out of the record.</summary>
    public static string OfJson(ReadOnlyMemory<byte> body)
    {
        try
        {
            return body.IsEmpty ? "" : RaftJson.Text(JsonElement.Parse(body.Span));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "(no-JSON)";
        }
    }

    /// <summary>Lists the operations of a transaction, with the deletions first, so that no others push them out.</summary>
    public static (string Details, bool Deletes) OfTransaction(ReadOnlyMemory<byte> body)
    {
        try
        {
            var transaction = TransactionBody.Parse(body);
            (KeyOperation Operation, string Branch)[] all =
                [.. transaction.Then.Select(one => (one, "")), .. transaction.Else.Select(one => (one, "else "))];
            var texts = all.OrderByDescending(one => Deletes(one.Operation))
                .Select(one => $"{one.Branch}{VerbOf(one.Operation)} {one.Operation.Key}");
            return (string.Join(", ", texts), all.Any(one => Deletes(one.Operation)));
        }
        catch (RequestProblemException)
        {
            // The route refuses it, and says why.
            return ("", false);
        }
    }

    private static bool Deletes(KeyOperation operation) =>
        operation.Kind is KeyOperationKind.Delete or KeyOperationKind.DeletePrefix;

    private static string VerbOf(KeyOperation operation) => operation.Kind switch
    {
        KeyOperationKind.Put => "put",
        KeyOperationKind.Delete => "delete",
        KeyOperationKind.DeletePrefix => "delete prefix",
        KeyOperationKind.GetPrefix => "get prefix",
        _ => "get",
    };

    /// <summary>ASP.NET Core decodes all of a path but <c>%2F</c>, which may also have been <c>%252F</c>.</summary>
    private static string PathOf(HttpRequest request)
    {
        var path = $"{request.PathBase.Value}{request.Path.Value}";
        var target = request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        return target.Contains("%252F", StringComparison.OrdinalIgnoreCase)
            ? path
            : path.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>A request must neither forge a line, nor be too long to be recorded.</summary>
    private static string Short(string text)
    {
        var printable = Readable.Printable(text[..Math.Min(text.Length, MaxPartBytes + 1)]);
        Span<byte> bytes = stackalloc byte[MaxPartBytes];
        _ = Utf8.FromUtf16(printable, bytes, out var read, out var written);
        return Encoding.UTF8.GetString(bytes[..written]) + (read < printable.Length ? "…" : "");
    }
}
