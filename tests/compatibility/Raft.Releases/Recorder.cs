using Raft.Releases.Hosts;
using Raft.Releases.Shop;

namespace Raft.Releases;

/// <summary>The part of <c>tests/compatibility/releases/record</c> that runs inside of the release's code.</summary>
internal static class Recorder
{
    private static async Task<int> Main(string[] args)
    {
        switch (args)
        {
            case ["embedded", var folder, var expected, var hocon]:
                await File.WriteAllLinesAsync(expected, await EmbeddedJournal.WriteAsync(folder, hocon));
                return 0;
            case ["shop", var folder, var expected, .. var settings]:
                await File.WriteAllLinesAsync(expected, await ShopJournal.WriteAsync(folder, settings));
                return 0;
            case ["handlers", var folder, var expected]:
                await File.WriteAllLinesAsync(expected, await HandlerJournal.WriteAsync(folder));
                return 0;
            default:
                await Console.Error.WriteLineAsync(
                    "Usage: Raft.Releases embedded FOLDER EXPECTED HOCON | shop FOLDER EXPECTED [KEY=VALUE...]"
                    + " | handlers FOLDER EXPECTED");
                return 2;
        }
    }
}
