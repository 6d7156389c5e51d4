using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>One thing that has happened to a workflow. Journals contain it: members are added, never renamed.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="At">When, as Unix time in milliseconds.</param>
/// <param name="Step">The number of the step that it is about, from 1; 0 for none.</param>
internal sealed record HistoryEntry(EntryKind Kind, long At, int Step = 0)
{
    private const JsonIgnoreCondition IfUnset = JsonIgnoreCondition.WhenWritingDefault;

    [JsonIgnore(Condition = IfUnset)]
    public StepType Type { get; init; }

    /// <summary>The name of a step, a method, a signal or a child.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Name { get; init; }

    /// <summary>The key of the actor that is called, or of the child.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Actor { get; init; }

    /// <summary>The item of a function, the start of a call's arguments, an error, a refusal or a reason.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Text { get; init; }

    /// <summary>An input, a signal or a result, from <see cref="WorkflowValues"/>.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Value { get; init; }

    /// <summary>When a wait ends or the next attempt begins, as Unix time in milliseconds; null for never.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public long? Due { get; init; }

    /// <summary>For a call: what tells its arguments from others.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public CallArguments? Arguments { get; init; }

    /// <summary>Whether an undo action has begun the step.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public bool IsUndo { get; init; }

    /// <summary>For a failure: whether an actor remembers it under the id of the call, so that the next needs another.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public bool IsAnswer { get; init; }

    /// <summary>For a start: the version of the group.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public int Version { get; init; }

    /// <summary>For a start: its caller's request context, in Base64.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Request { get; init; }

    /// <summary>For a start: its span, in the format of the W3C header traceparent.</summary>
    [JsonIgnore(Condition = IfUnset)]
    public string? Trace { get; init; }

    /// <summary>About its size.</summary>
    public int Bytes() => 128 + (Name?.Length ?? 0) + (Actor?.Length ?? 0) + (Text?.Length ?? 0) + (Value?.Length ?? 0);

    /// <summary>Whether two beginnings are those of the same step. The lengths of waits may differ.</summary>
    public bool Matches(HistoryEntry other) =>
        (Type, Name, Actor, IsUndo) == (other.Type, other.Name, other.Actor, other.IsUndo)
        && (Type != StepType.Function || Text == other.Text)
        && (Arguments is null || Arguments.ToStep().HasArgumentsOf(other.Arguments!.ToStep()));

    /// <summary>Describes a step by its beginning.</summary>
    public string Describe() => Type switch
    {
        StepType.Function => new StepName(Name!, Text).ToString(),
        StepType.Command or StepType.Query => $"the call of {Name} {Text} to {Actor}",
        StepType.Delay => "a delay",
        StepType.Signal => $"the wait for {Name}",
        _ => $"the wait for {Actor}",
    };
}

/// <summary>The parts of a <see cref="RecordStep"/> by which two runs compare a call.</summary>
internal sealed record CallArguments(ulong Hash, ulong Values, ulong Shape)
{
    public RecordStep ToStep() => new() { Hash = Hash, Values = Values, Shape = Shape };
}

/// <summary>Journals contain the numbers.</summary>
internal enum EntryKind
{
    /// <summary>The first entry of each run, with its input.</summary>
    Started,

    /// <summary>A step has begun; for a function or a call, with its first attempt.</summary>
    Began,

    /// <summary>A step has a result, or its time is up.</summary>
    Ended,

    Refused,

    /// <summary>An attempt has failed. Without a date for the next one, the workflow pauses.</summary>
    Failed,

    /// <summary>The leader that ran an attempt has lost the workflow.</summary>
    Interrupted,

    /// <summary>A further attempt has begun.</summary>
    Retried,

    /// <summary>A signal has arrived, or the end of a child.</summary>
    Signalled,

    /// <summary>A wait has taken the oldest unread signal of its name.</summary>
    Received,

    /// <summary>A wait was cancelled, or an operator has given up a failed step.</summary>
    Dropped,

    /// <summary>A child was told to undo its work.</summary>
    ChildCancelled,

    Cancelled,

    /// <summary>An operator has cancelled the workflow past what has failed.</summary>
    Forced,

    Paused,

    Resumed,
}

/// <summary>Journals contain the numbers.</summary>
internal enum StepType
{
    None,
    Function,
    Command,
    Query,
    Delay,
    Signal,
    Child,
}
