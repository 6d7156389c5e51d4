using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>A step of a record, as one run of its handler knows it. The record's lock guards it.</summary>
/// <param name="step">The step.</param>
internal sealed class RunStep(RecordStep step)
{
    public RecordStep Step { get; set; } = step;

    /// <summary>Null until the receiver has answered.</summary>
    public Outcome? Answer { get; set; }

    /// <summary>The place of the answer among those that the handler has got.</summary>
    public int Order { get; set; }

    /// <summary>Whether the record had no room for the answer.</summary>
    public bool IsLost { get; set; }

    /// <summary>Whether an earlier attempt has failed with this answer, so that this one asks again.</summary>
    public bool IsDue { get; set; }

    /// <summary>Whether a copy of the command may still be on its way.</summary>
    public bool IsDoubtful { get; set; }

    /// <summary>Whether a message takes the place of the command's next attempt if the handler succeeds.</summary>
    public bool IsHandedOn { get; set; }

    public bool IsCommand => Step.Kind == StepKind.Command;

    /// <summary>Whether each later run must make it too. A <c>Once</c> may have done something outside.</summary>
    public bool MustRecur => HasEffect || (Step.Kind == StepKind.Once && !IsLost);

    /// <summary>Whether it is a command that may have changed something.</summary>
    public bool HasEffect => IsCommand && (IsLost || Answer is null or { HasResult: true } or { IsHalfDone: true });

    /// <summary>Whether its receiver has refused it, and not the library.</summary>
    public bool IsRefused => Answer is { HasRefused: true, Setback: Setback.None or Setback.HalfDone };

    /// <summary>The id of the command's first attempt.</summary>
    public ByteString FirstId => Step.FirstId.IsEmpty ? Step.Id : Step.FirstId;

    /// <summary>Whether the receiver may keep something for a further attempt.</summary>
    public bool IsAwaitedAgain => !Step.Id.IsEmpty && Step.Actor.Length > 0
        && (Answer is null or { HasRecord: true } || (!Step.FirstId.IsEmpty && !Answer.IsFinal()));

    /// <summary>Returns what frees the receiver of the answer.</summary>
    /// <param name="isFinal">Whether no attempt follows.</param>
    public ReleasedCall Release(bool isFinal) => new()
    {
        Id = Step.Id,
        Actor = Step.Actor,
        Slot = Step.Slot,
        IsDoubtful = IsDoubtful || Answer is null,
        FirstId = isFinal ? FirstId : ByteString.Empty,
    };

    public override string ToString() => Step.Describe() + ": " + (IsLost ? "answered" : Answer switch
    {
        null => "sent, and may be in effect",
        { HasResult: true } => "done",
        { IsHalfDone: true } => "half done",
        _ => Answer.IsFinal() ? "refused" : "failed",
    });
}
