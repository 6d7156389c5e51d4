using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Client;

/// <summary>The JSON of the API, as far as the client reads it.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(Written))]
[JsonSerializable(typeof(KeyPage))]
[JsonSerializable(typeof(Changed))]
internal sealed partial class ApiJson : JsonSerializerContext;

internal sealed record Problem(string? Title, string? Detail);

internal sealed record Written(long Revision, long Index);

internal sealed record KeyPage(ListedKey[] Keys, string? Cursor);

internal sealed record ListedKey(string Key);

internal sealed record Changed(string? Key, byte[]? Value, long Index);
