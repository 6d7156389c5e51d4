using Raft.Releases.Hosts;
using Raft.Releases.Surfaces;

namespace Raft.Releases;

/// <summary>The part of <c>tests/compatibility/releases/record</c> that runs inside of the release's code.</summary>
internal static class Recorder
{
    private static async Task<int> Main(string[] args)
    {
        switch (args)
        {
            case ["surfaces", var root, var folder]:
                await WriteSurfacesAsync(root, folder);
                return 0;
            case ["embedded", var folder, var expected, var hocon]:
                await File.WriteAllLinesAsync(expected, await EmbeddedJournal.WriteAsync(folder, hocon));
                return 0;
            default:
                await Console.Error.WriteLineAsync(
                    "Usage: Raft.Releases surfaces REPOSITORY FOLDER | embedded FOLDER EXPECTED HOCON");
                return 2;
        }
    }

    private static async Task WriteSurfacesAsync(string root, string folder)
    {
        await using var product = await Product.StartAsync(root);
        foreach (var surface in Product.Surfaces)
            await File.WriteAllLinesAsync(Path.Combine(folder, $"{surface}.txt"), await product.ReadAsync(surface));
    }
}
