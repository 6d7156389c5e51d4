using System.ComponentModel;

namespace Raft.Benchmarks.Etcd;

/// <summary>Runs the installed etcd.</summary>
internal static class EtcdProcess
{
    /// <summary>Returns the version of the installed etcd, such as <c>3.4.23</c>.</summary>
    /// <exception cref="InvalidOperationException">etcd is not installed.</exception>
    public static async Task<string> VersionAsync(CancellationToken cancellationToken)
    {
        await using var etcd = Start(["--version"]);
        await etcd.ExitCodeAsync().WaitAsync(cancellationToken);
        return etcd.Output.Split('\n')
            .Select(line => line.Split(": ", 2))
            .FirstOrDefault(words => words is ["etcd Version", _])?[1] ?? "of an unknown version";
    }

    /// <summary>Starts a process.</summary>
    /// <param name="args">The arguments of <c>etcd</c>.</param>
    /// <param name="launcher">What comes before the command line.</param>
    /// <exception cref="InvalidOperationException">etcd is not installed.</exception>
    public static ChildProcess Start(IReadOnlyList<string> args, string[]? launcher = null)
    {
        try
        {
            return new ChildProcess([.. launcher ?? [], "etcd", .. args]);
        }
        catch (Win32Exception e)
        {
            throw new InvalidOperationException(
                $"etcd can't be started ({e.Message}). Install it, on Debian with: apt-get install etcd-server", e);
        }
    }
}
