using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Serialization;

namespace Raft.Actors.Hosting;

/// <summary>
/// Lets an idle core use the libraries that a starting process needs later. The runtime loads types and compiles code at their
/// first use, which is most of a start, and the steps of a start can't run side by side.
/// </summary>
internal static class Preloading
{
    private static int _hasBegun;

    /// <summary>Runs steps that have no other effect, once per process. If one fails, the start will say why.</summary>
    /// <param name="steps">In the order in which the start needs them.</param>
    public static void Begin(params Action[] steps)
    {
        if (Environment.ProcessorCount == 1 || Interlocked.Exchange(ref _hasBegun, 1) == 1) return;
#pragma warning disable RS0030 // Only a real process starts.
        new Thread(() => Run(steps)) { IsBackground = true, Name = "Preloading" }.UnsafeStart();
#pragma warning restore RS0030
    }

    /// <summary>On Linux, .NET reads all of the system's CAs for the first chain, also if that trusts none of them.</summary>
    public static void Authorities()
    {
        if (!OperatingSystem.IsLinux()) return;
        using var roots = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        foreach (var root in roots.Certificates) root.Dispose();
    }

    public static void Messages() => _ = RaftCodec.Types;

    private static void Run(Action[] steps)
    {
        try
        {
            foreach (var step in steps) step();
        }
        catch (Exception)
        {
            // The remaining steps only save time, so no failure may end the process.
        }
    }
}
