namespace Raft.ReplicatedActors.Inspection;

/// <summary>Some of the actors that an operator's search finds.</summary>
/// <param name="Actors">The actors, in order.</param>
/// <param name="Next">The continuation for the next page; null after the last.</param>
public sealed record MatchPage(IReadOnlyList<MatchedActor> Actors, string? Next);

/// <summary>An actor that an operator's search has found.</summary>
/// <param name="Name">The actor's name.</param>
/// <param name="State">The state as this build writes it. A stored collection is a text that stands for its rows.</param>
public sealed record MatchedActor(string Name, ReadOnlyMemory<byte> State)
{
    /// <inheritdoc cref="InspectedActor.ReadableState"/>
    public ReadOnlyMemory<byte>? ReadableState { get; init; }
}

/// <summary>An actor of an export.</summary>
/// <param name="Name">The actor's name.</param>
/// <param name="Line">A JSON object with its kind, name, version and state, without a line break.</param>
public sealed record ExportedActor(string Name, string Line);

/// <summary>How states are imported.</summary>
public sealed record ImportOptions
{
    /// <summary>Whether an actor that exists gets the imported state. By default it is skipped.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether the lines are only checked.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The number of the first line, for errors in a file that is imported in parts. Default 1.</summary>
    public long FirstLine { get; init; } = 1;
}

/// <summary>What an import has done.</summary>
/// <param name="Actors">The number of actors in the lines.</param>
/// <param name="Stored">Those that have got their state.</param>
/// <param name="Skipped">Those that existed, and were left alone.</param>
public sealed record ImportResult(int Actors, int Stored, int Skipped);

/// <summary>The result of comparing indexes with states.</summary>
/// <param name="Actors">The number of actors that were compared.</param>
/// <param name="IsComplete">Whether those are all.</param>
/// <param name="Problems">The first 100 differences, as sentences.</param>
public sealed record IndexCheck(long Actors, bool IsComplete, IReadOnlyList<string> Problems);

/// <summary>An index of a kind.</summary>
/// <param name="Name">The name of the indexed member.</param>
/// <param name="Actors">The number of actors that it has. Searches wait until these are all of the kind.</param>
/// <param name="Problem">Why its build can't end, as a sentence; otherwise null.</param>
public sealed record IndexOverview(string Name, long Actors, string? Problem)
{
    /// <summary>What it is ordered by: the members of a tuple, or else itself. Empty if this build lacks the index.</summary>
    public IReadOnlyList<IndexMember> Members { get; init; } = [];
}

/// <summary>A member by which an index is ordered.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Such as <c>text</c>, <c>number</c>, <c>date</c>, or the name of an enum.</param>
/// <param name="Expected">What a search takes as its value.</param>
public sealed record IndexMember(string Name, string Type, string Expected);

/// <summary>A projection of a kind.</summary>
/// <param name="Name">The projection's name.</param>
/// <param name="IsInPass">Whether it has yet to finish a pass over all actors.</param>
/// <param name="Behind">The number of changes that it has not got yet.</param>
/// <param name="Problem">Why its last attempt has failed; null if it has not.</param>
public sealed record ProjectionOverview(string Name, bool IsInPass, long Behind, string? Problem);
