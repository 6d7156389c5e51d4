using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>A test that needs <see cref="DiskTrouble"/>; without strace it is reported as skipped.</summary>
internal sealed class DiskTroubleFactAttribute : FactAttribute
{
    public DiskTroubleFactAttribute() => Skip = DiskTrouble.WhyNot;
}
