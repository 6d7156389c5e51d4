using System.Globalization;

namespace Raft.Benchmarks.Method;

/// <summary>The TCP packets of this network namespace, from <c>/proc</c>.</summary>
internal static class Packets
{
    /// <summary>Returns how many have been sent with new data, so without acknowledgements and repetitions.</summary>
    public static long Sent()
    {
        var lines = File.ReadLines("/proc/net/netstat").Where(line => line.StartsWith("TcpExt:", StringComparison.Ordinal))
            .Select(line => line.Split(' ')).ToArray();
        return long.Parse(lines[1][Array.IndexOf(lines[0], "TCPOrigDataSent")], CultureInfo.InvariantCulture);
    }
}
