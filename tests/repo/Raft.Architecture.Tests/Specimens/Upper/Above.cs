namespace Raft.Architecture.Tests.Specimens.Upper;

/// <summary>What the specimens of <see cref="Lower"/> use against their table.</summary>
internal class Above
{
    public static int Number() => 1;

    public static Lower.InAField Down() => new([]);
}
