using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The response headers of a read: its consistency, the index that it reflects, and the numbers of its key.</summary>
internal static class ReadHeaders
{
    private const string UntilFirstUse = "Absent until the cluster's first lease, transaction or lock.";

    /// <summary>The headers, for the documentation of the API.</summary>
    public static Dictionary<string, OpenApiHeader> Document => new()
    {
        [ApiNames.ConsistencyHeader] = new OpenApiHeader
        {
            Description = "The consistency of the read. `stale` warns that later writes may be missing.",
            Schema = ApiDocument.Text(),
        },
        [ApiNames.IndexHeader] = Number("The last log index that the response reflects. Also sent with 404 and 304."),
    };

    /// <summary>The further headers of a key, for the documentation of the API.</summary>
    public static Dictionary<string, OpenApiHeader> KeyDocument => new()
    {
        [ApiNames.VersionHeader] = Number($"The number of puts since the key was created. {UntilFirstUse}"),
        [ApiNames.CreateRevisionHeader] = Number($"The log index of the put that created the key. {UntilFirstUse}"),
        [ApiNames.LeaseHeader] = Number("The lease with which the key ends. Absent if it has none."),
        [ApiNames.TimeToLiveHeader] = Number("The time to live with which the key was put. Absent if it has none."),
        [ApiNames.RemainingHeader] = Number("What is left of that time. Absent, too, unless the leader has answered the read."),
    };

    /// <summary>Sets the headers, before the response starts.</summary>
    public static void Write(HttpResponse response, ReadConsistency consistency, long index)
    {
        response.Headers[ApiNames.ConsistencyHeader] = ConsistencyName.Of(consistency);
        response.Headers[ApiNames.IndexHeader] = Text(index);
    }

    /// <summary>Sets the further headers of a key.</summary>
    public static void Write(HttpResponse response, KeyValueRead read)
    {
        if (read.Version != 0) response.Headers[ApiNames.VersionHeader] = Text(read.Version);
        if (read.CreateRevision != 0) response.Headers[ApiNames.CreateRevisionHeader] = Text(read.CreateRevision);
        if (read.Lease != 0) response.Headers[ApiNames.LeaseHeader] = Text(read.Lease);
        if (read.TimeToLive is { } time) response.Headers[ApiNames.TimeToLiveHeader] = Text((long)time.TotalMilliseconds);
        if (read.Remaining is { } left) response.Headers[ApiNames.RemainingHeader] = Text((long)left.TotalMilliseconds);
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static OpenApiHeader Number(string description) =>
        new() { Description = description, Schema = ApiDocument.Integer() };
}
