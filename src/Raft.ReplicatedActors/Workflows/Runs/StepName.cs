namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>Identifies a function among the steps of a run, wherever a build asks for it.</summary>
/// <param name="Name">What limits, spans and fakes go by.</param>
/// <param name="Item">Tells it from others with that name; null for none.</param>
internal readonly record struct StepName(string Name, string? Item)
{
    public override string ToString() => Item is null ? $"the step '{Name}'" : $"the step '{Name}' for '{Item}'";
}
