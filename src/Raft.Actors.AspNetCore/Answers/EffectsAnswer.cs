using System.ComponentModel;
using Raft.Actors.Effects;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The effects of a group that its leader could not deliver.</summary>
internal sealed record EffectsAnswer(
    string Group,
    [property: Description("The leader, whose process responds.")] string LeaderId,
    [property: Description("Up to 1,000 effects, first those that have failed most often.")]
    IReadOnlyList<FailedEffectAnswer> Effects);

/// <summary>An effect that the leader tries to deliver again. Its payload is the service's data, and is not shown.</summary>
internal sealed record FailedEffectAnswer(
    Guid Id,
    [property: Description("How often its delivery has failed since this node leads.")] int Attempts,
    [property: Description("The size of its payload.")] int Bytes,
    [property: Description("Why the last attempt failed.")] string Reason)
{
    public static FailedEffectAnswer Of(FailedEffect failed) =>
        new(failed.Effect.Id, failed.Attempts, failed.Effect.Payload.Length, failed.Reason);
}
