using System.Globalization;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Host.Hosting;
using Raft.Host.Tests.Damage;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>
/// Data folders that earlier versions wrote, each with 30 keys, a snapshot of them, and eight writes and a deletion after it.
/// </summary>
public sealed class EarlierJournalTests : IDisposable
{
    private readonly TempFolder _root = new();

    /// <summary>The folder of each version, named after what changed next.</summary>
    public static TheoryData<string> Versions => [.. Directory.GetDirectories(Earlier).Select(f => Path.GetFileName(f)!)];

    private static string Earlier => Path.Combine(AppContext.BaseDirectory, "Storage/Earlier");

    public void Dispose() => _root.Dispose();

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_node_continues_with_the_journal_of_an_earlier_version(string version)
    {
        var folder = Directory.CreateDirectory(_root.File("n1")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(Earlier, version)))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));

        for (var start = 0; start < 2; start++)
        {
            await using var node = LoneNode.Start(DataFolder.Open(folder, new NodeId("n1")));
            Assert.Null(await node.LeadAsync());
            for (var key = 1; key <= 35; key++)
                Assert.Equal(Expected(key), await ReadAsync(node, string.Create(CultureInfo.InvariantCulture, $"key{key}")));

            // The second start reads a snapshot that this version wrote.
            await node.Group.TakeSnapshotAsync(TimeSpan.FromSeconds(60));
        }
    }

    private static string? Expected(int key) => key == 1 ? null : key < 28 ? $"value {key}" : $"later {key}";

    private static async Task<string?> ReadAsync(LoneNode node, string key) =>
        (await node.Store.GetAsync(key)).Value is { } value ? Encoding.UTF8.GetString(value.Span) : null;
}
