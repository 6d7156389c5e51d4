using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="ChangeRoutes"/>.</summary>
internal static class ChangeDocument
{
    public static RouteDocument Changes => new("followChanges", "Key-value store", "Follow changes of keys live, as events")
    {
        Description = "The response does not end. Its events, each with JSON data:\n\n"
            + "- `change`: a committed write, in the order of the log, each once: `key`, `value` (base64; null if the key was "
            + "deleted), and `index`, its log index, which is also the revision of the new value.\n"
            + "- `progress`, first and about every ten seconds: all changes up to `index` were sent.\n"
            + "- `gone`, last: this node no longer has the next change, because the client was too slow. Read the keys, and "
            + "follow the changes after the `Raft-Index` of that response.\n\n"
            + "Changes of one transaction or lease share their index. The id of each event is the position after which a client "
            + "resumes, on any node or gateway: `12` after entry 12, or `12.3` after its third change. The last change of an "
            + "entry that matches `key` or `prefix` has an id without a dot. Browsers send the id as "
            + "`Last-Event-ID` when they reconnect. The server ends the response when it has no leader. "
            + EventDocument.Reconnects,
        Parameters =
        [
            ApiDocument.Query("key", "Follow only this key.", ApiDocument.Text(), "colour"),
            ApiDocument.Query("prefix", "Follow only keys that start with this text.", ApiDocument.Text(), "col"),
            ApiDocument.Query(
                "after",
                "Begin after this log index, such as the `Raft-Index` of a read, or after the id of an event. Omit it to "
                + "begin after all writes that were acknowledged before.",
                new OpenApiSchema { Type = JsonSchemaType.Integer, Format = "int64", Minimum = "0" },
                12),
            ApiDocument.Header(ApiNames.LastEventIdHeader, "Resume after the event with this id. Overrides `after`.", "12"),
        ],
        Answer = "The events, until the client or the server closes the connection.",
        Example = "event: change\ndata: {\"key\":\"colour\",\"value\":\"cmVk\",\"index\":12}\nid: 12\n\n",
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter or header is invalid.",
            [410] = "This node no longer has all changes after that index, only those after `oldestIndex`, or the index is "
                + "of another cluster. Read the keys, and follow the changes after the `Raft-Index` of that response.",
            [429] = "A queue is full. Try again after `Retry-After` seconds.",
            [501] = "This process has no node of the group. Use one that has.",
            [503] = "There is no leader, or the server has reached its limit of watches. Try again after `Retry-After` "
                + "seconds, or use another node.",
        },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid after", "after is 'ten'; it must be a whole number from 0 to 9223372036854775807."),
            [410] = new("Changes gone", "This node no longer has all changes after index 12, only those after 9041. Read the "
                + "state, and watch the changes after the index of that read."),
            [501] = new("No node here", "This process has no changes. Send the request to a node."),
        },
    };
}
