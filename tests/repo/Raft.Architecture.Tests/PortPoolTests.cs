using Xunit;

namespace Raft.Architecture.Tests;

public sealed class PortPoolTests
{
    [Fact]
    public void Two_test_processes_get_no_port_in_common_although_nothing_listens_on_any()
    {
        using PortPool one = new(first: 19_000, blocks: 4), other = new(first: 19_000, blocks: 4);

        int[] ports = [.. Enumerable.Range(0, 300).SelectMany(_ => new[] { one.Take(1), other.Take(1) })];

        Assert.Equal(ports.Length, ports.Distinct().Count());
    }
}
