using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The JSON of the API, which does not depend on the JSON options of the service that embeds the group.</summary>
internal static class RaftJson
{
    private static readonly JsonSerializerOptions Options = Configure(new JsonSerializerOptions(JsonSerializerDefaults.Web));

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Strict)
    {
        PropertyNameCaseInsensitive = true,
    };

    /// <summary>Reads a request body that has the fields of a record, and no others.</summary>
    /// <param name="body">The body.</param>
    /// <param name="advice">What to send instead, as a sentence.</param>
    /// <exception cref="RequestProblemException">The body is something else.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> body, string advice) => Read<T>(body, _ => advice);

    /// <summary>Reads such a body, with advice that depends on what is wrong.</summary>
    /// <exception cref="RequestProblemException">The body is something else.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> body, Func<JsonException, string> advise)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(body.Span, Strict) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            throw RequestProblemException.BadRequest("Invalid body", advise(e));
        }
    }

    /// <summary>Creates a successful response.</summary>
    public static IResult Answer<T>(T answer, int status = StatusCodes.Status200OK) =>
        new BodyAnswer(JsonSerializer.SerializeToUtf8Bytes(answer, Options), "application/json; charset=utf-8", status);

    /// <summary>Serializes the data of an event.</summary>
    public static string Text(object data) => JsonSerializer.Serialize(data, data.GetType(), Options);

    /// <summary>Sets the options: numbers are JSON numbers, and text is escaped no more than JSON requires.</summary>
    public static JsonSerializerOptions Configure(JsonSerializerOptions options)
    {
        options.NumberHandling = JsonNumberHandling.Strict;
        options.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
        return options;
    }
}
