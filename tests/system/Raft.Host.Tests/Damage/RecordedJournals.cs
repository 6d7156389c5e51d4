using System.Globalization;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Hosting;
using Raft.Host.Tests.Storage;

namespace Raft.Host.Tests.Damage;

/// <summary>
/// Data folders that a node wrote in three runs, with snapshots in them: as they were in the second run, when the node was killed
/// in the third, and when that had ended in order.
/// </summary>
internal sealed class RecordedJournals : IDisposable
{
    private const int Keys = 60;

    private readonly TempFolder _root = new(isInMemory: true);
    private readonly Dictionary<string, string> _values = [];
    private int _writes;

    /// <summary>What was acknowledged last for each key.</summary>
    public IReadOnlyDictionary<string, string> Values => _values;

    public string Older => _root.File("older");

    public string Killed => _root.File("killed");

    public string Ended => _root.File("n1");

    public static async Task<RecordedJournals> RecordAsync()
    {
        var journals = new RecordedJournals();
        await journals.RunAsync(async node =>
        {
            await journals.WriteAsync(node, 150);
            await node.Group.TakeSnapshotAsync(TimeSpan.FromSeconds(60));
            await journals.WriteAsync(node, 50);
        });
        await journals.RunAsync(async node =>
        {
            await journals.WriteAsync(node, 50);
            Journals.CopyAsKilled(journals.Ended, journals.Older);
            await journals.WriteAsync(node, 50);
        });
        await journals.RunAsync(async node =>
        {
            await node.Group.TakeSnapshotAsync(TimeSpan.FromSeconds(60));
            await journals.WriteAsync(node, 70);
            Journals.CopyAsKilled(journals.Ended, journals.Killed);
        });
        return journals;
    }

    public void Dispose() => _root.Dispose();

    private async Task RunAsync(Func<LoneNode, Task> work)
    {
        await using var node = LoneNode.Start(DataFolder.Open(Ended, new NodeId("n1")));
        if (await node.LeadAsync() is { } halted) throw new InvalidOperationException(halted);
        await work(node);
    }

    /// <summary>Overwrites keys with values of many sizes, and deletes some.</summary>
    private async Task WriteAsync(LoneNode node, int writes)
    {
        for (var end = _writes + writes; _writes < end; _writes++)
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"k{_writes * 7 % Keys}");
            if (_writes % 9 == 8)
            {
                await node.Store.DeleteAsync(key, WriteCondition.None);
                _values.Remove(key);
                continue;
            }

            var value = string.Create(CultureInfo.InvariantCulture, $"{_writes} {new string('v', _writes * 37 % 3000)}");
            await node.Store.PutAsync(key, Encoding.UTF8.GetBytes(value), WriteCondition.None);
            _values[key] = value;
        }
    }
}
