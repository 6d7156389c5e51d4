namespace Raft.Mutants.Judging;

/// <summary>Whether what the catalogue names has caught a mutant.</summary>
/// <param name="Passed">Whether it has.</param>
/// <param name="Text">What caught the mutant, or what happened instead.</param>
/// <param name="NewSeed">The seed that caught it, if that is not the recorded one.</param>
/// <param name="IsTargeted">Whether the new seed is one of the targeted search.</param>
internal sealed record Verdict(bool Passed, string Text, long? NewSeed = null, bool IsTargeted = false);
