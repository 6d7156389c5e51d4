using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A page of a search.</summary>
internal sealed record SearchAnswer(
    IReadOnlyList<MatchedActorAnswer> Actors,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next)
{
    public static SearchAnswer Of(MatchPage page) => new([.. page.Actors.Select(MatchedActorAnswer.Of)], page.Next);
}

/// <summary>An actor that a search has found.</summary>
internal sealed record MatchedActorAnswer(
    string Name,
    [property: Description("The state; null if it is not JSON. A stored collection is `$rows:id:keys:first:count:stamp`.")]
    JsonElement? State,
    [property: Description("The state in base64 if it is not JSON; otherwise null.")] byte[]? StateBytes)
{
    /// <summary>With the answer around it, a state must stay within the 64 levels that readers of JSON accept.</summary>
    private const int MaxDepth = 60;

    [Description("The state with the names of enums in place of their numbers; absent if it has no enums.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? ReadableState { get; init; }

    public static MatchedActorAnswer Of(MatchedActor actor)
    {
        var options = new JsonDocumentOptions { MaxDepth = MaxDepth };
        var json = ReplicatedActorAnswer.Parse(actor.State, options);
        return new MatchedActorAnswer(actor.Name, json, json is null ? actor.State.ToArray() : null)
        {
            ReadableState = actor.ReadableState is { } readable ? ReplicatedActorAnswer.Parse(readable, options) : null,
        };
    }
}

/// <summary>The number of actors that a search finds.</summary>
internal sealed record CountAnswer(long Count);

/// <summary>A page of an export.</summary>
internal sealed record ExportAnswer(
    [property: Description("A line of JSON for each actor. Keep it as it is: its tabs have a meaning.")]
    IReadOnlyList<string> Lines,
    [property: Description("The `after` of the next page. The export is complete only when this is null.")] string? Next);

/// <summary>What an import has done.</summary>
internal sealed record ImportAnswer(
    [property: Description("The number of actors in the lines.")] long Actors,
    [property: Description("Those that have got their state; 0 in a dry run.")] long Stored,
    [property: Description("Those that existed, and were left alone; 0 in a dry run.")] long Skipped);

/// <summary>The result of comparing indexes with states.</summary>
internal sealed record IndexCheckAnswer(
    [property: Description("The number of actors that were compared.")] long Actors,
    [property: Description("Whether those are all.")] bool Complete,
    [property: Description("The first 100 differences, as sentences.")] IReadOnlyList<string> Problems)
{
    public const string Remedy =
        "Make the member depend only on the stored state, and deploy it with a higher [Indexed(Version = n)].";
}

/// <summary>An index of a kind.</summary>
internal sealed record IndexAnswer(
    string Name,
    [property: Description("The number of actors that it has.")] long Actors,
    [property: Description("Whether it has all actors of the kind. Searches wait until then.")] bool Complete,
    [property: Description("Why its build can't end; otherwise null.")] string? Problem)
{
    [Description("What it is ordered by: the members of a tuple, or else itself.")]
    public IReadOnlyList<IndexMemberAnswer> Members { get; init; } = [];

    public static IndexAnswer Of(IndexOverview index, KindOverview kind) =>
        new(index.Name, index.Actors, IsComplete(index, kind), index.Problem)
        {
            Members = [.. index.Members.Select(member => new IndexMemberAnswer(member.Name, member.Type, member.Expected))],
        };

    public static bool IsComplete(IndexOverview index, KindOverview kind) => index.Problem is null && index.Actors >= kind.Actors;
}

/// <summary>A member by which an index is ordered.</summary>
internal sealed record IndexMemberAnswer(
    string Name,
    [property: Description("Such as `text`, `number`, `date`, or the name of an enum.")] string Type,
    [property: Description("What a search takes as its value.")] string Expected);

/// <summary>A projection of a kind.</summary>
internal sealed record ProjectionAnswer(
    string Name,
    [property: Description("Whether it has yet to finish a pass over all actors.")] bool InPass,
    [property: Description("The number of changes that it has not got yet.")] long Behind,
    [property: Description("Why its last attempt has failed; otherwise null.")] string? Problem)
{
    public static ProjectionAnswer Of(ProjectionOverview one) => new(one.Name, one.IsInPass, one.Behind, one.Problem);
}
