using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Transactions;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Reads query parameters. A parameter without a value counts as missing.</summary>
internal static class QueryParameters
{
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>Reads a text; empty if it is missing.</summary>
    /// <exception cref="RequestProblemException">The parameter is given more than once.</exception>
    public static string Text(HttpRequest request, string name)
    {
        var values = request.Query[name];
        return values.Count < 2
            ? values.ToString()
            : throw Bad(name, $"{name} is given {values.Count} times. Use it once.");
    }

    /// <summary>Reads a whole number.</summary>
    /// <exception cref="RequestProblemException">The value is not a number, or out of range.</exception>
    public static long Number(HttpRequest request, string name, long otherwise, long min, long max)
    {
        var text = Text(request, name);
        if (text.Length == 0) return otherwise;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= min && number <= max
            ? number
            : throw Bad(name, $"{name} is '{text}'; it must be a whole number from {min} to {max}.");
    }

    /// <summary>Reads the size of a page of keys, leases or locks.</summary>
    /// <exception cref="RequestProblemException">The value is not a number, or out of range.</exception>
    public static int KeyLimit(HttpRequest request) =>
        (int)Number(request, "limit", ApiLimits.DefaultPage, min: 1, ApiLimits.MaxKeyPage);

    /// <summary>Reads a key or its start; empty if it is missing.</summary>
    /// <exception cref="RequestProblemException">It is longer than a key can be.</exception>
    public static string Prefix(HttpRequest request, string name)
    {
        var text = Text(request, name);
        return TransactionRules.ProblemOfPrefix(text) is { } problem ? throw Bad(name, problem) : text;
    }

    /// <summary>Reads the id of a lease; 0 for none. An empty one is invalid, or its key would never end.</summary>
    /// <exception cref="RequestProblemException">The value is not a number.</exception>
    public static long Lease(HttpRequest request) =>
        request.QueryString.HasValue && request.Query.ContainsKey("lease") ? LeaseOf(Text(request, "lease")) : 0;

    /// <summary>Reads the id of a lease, from the query or the path.</summary>
    /// <exception cref="RequestProblemException">The text is not a number.</exception>
    public static long LeaseOf(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
        ? id
        : throw Bad("lease", $"lease is '{text}'; it must be the id of a lease, a whole number.");

    /// <summary>Reads whether something is to be done; false if the parameter is missing.</summary>
    /// <exception cref="RequestProblemException">The value is neither <c>true</c> nor <c>false</c>.</exception>
    public static bool Flag(HttpRequest request, string name) => Text(request, name) switch
    {
        "" or "false" => false,
        "true" => true,
        var text => throw Bad(name, $"{name} is '{text}'; it must be true or false."),
    };

    /// <summary>Reads the node to query; null if the parameter is missing.</summary>
    /// <exception cref="RequestProblemException">The value is not a valid node id.</exception>
    public static NodeId? Node(HttpRequest request) =>
        Text(request, "node") is { Length: > 0 } text ? NodeOf(text) : null;

    /// <summary>Reads the names of nodes, separated by commas; none if the parameter is missing.</summary>
    /// <exception cref="RequestProblemException">A name is not a valid node id.</exception>
    public static NodeId[] Nodes(HttpRequest request, string name) =>
    [
        .. Text(request, name).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(NodeOf),
    ];

    /// <summary>Reads the name of a node, from the query or the path.</summary>
    /// <exception cref="RequestProblemException">The name is not a valid node id.</exception>
    public static NodeId NodeOf(string text) => UserInput.Parse(() => NodeId.Parse(text), e => Bad("node", e.Message));

    /// <summary>Reads the consistency of a read.</summary>
    /// <exception cref="RequestProblemException">The consistency is unknown.</exception>
    public static ReadConsistency Consistency(HttpRequest request)
    {
        var name = Text(request, "consistency");
        if (name.Length == 0) return ReadConsistency.Linearizable;
        return ConsistencyName.Parse(name) ?? throw Bad(
            "consistency", $"consistency is '{name}'; it must be linearizable, lease, follower or stale.");
    }

    /// <summary>Reads the key after which a page starts; empty for the first page.</summary>
    /// <exception cref="RequestProblemException">The cursor was not created by <see cref="CursorAfter"/>.</exception>
    public static string AfterCursor(HttpRequest request)
    {
        var cursor = Text(request, "cursor");
        if (cursor.Length == 0) return "";
        try
        {
            var key = StrictUtf8.GetString(Base64Url.DecodeFromChars(cursor));
            if (KeyValueStore.IsValidKey(key, out _)) return key;
        }
        catch (Exception e) when (e is FormatException or DecoderFallbackException)
        {
            // Falls through to the same error as a cursor for another key.
        }

        throw Bad("cursor", "The cursor is invalid. Use the cursor of the previous page, or omit it for the first page.");
    }

    /// <summary>Returns the opaque form of the last key of a page.</summary>
    public static string? CursorAfter(string? key) =>
        key is null ? null : Base64Url.EncodeToString(Encoding.UTF8.GetBytes(key));

    public static RequestProblemException Bad(string name, string detail) =>
        RequestProblemException.BadRequest($"Invalid {name}", detail);
}
