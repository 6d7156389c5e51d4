using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>
/// Compares <see cref="GroupLosses"/> on real files with a model, in random histories. A step writes each mark at most once, so
/// to crash before any of its writes, one mark is made unwritable and the process is abandoned after the step.
/// </summary>
public sealed class GroupLossesTests : IDisposable
{
    private const int Steps = 400;

    private static readonly string[] Marks = ["journal-state", "journal-groups", "journal-recoveries"];

    private readonly TempFolder _folder = new();

    /// <summary>The groups that have started, that have had an event, and that have one now.</summary>
    private readonly HashSet<string> _seen = ["g0"], _written = ["g0"], _stored = ["g0"];

    /// <summary>The groups that have to hear of a loss, and those that may hear of one.</summary>
    private readonly HashSet<string> _mustHear = [], _mayHear = [];

    /// <summary>The groups of this process, those of them that were told, and those that have written since.</summary>
    private readonly HashSet<string> _running = [], _told = [], _recorded = [];
    private readonly HashSet<ClusterId> _begun = [], _revoked = [];
    private JournalMarks? _marks;
    private GroupLosses? _losses;
    private bool _isLossUndetected;

    public void Dispose()
    {
        Crash();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void No_crash_hides_a_loss_tells_a_new_group_or_repeats_a_lost_recovery(int seed)
    {
        var random = new Random(seed);
        var (told, refused) = (0, 0);
        for (var step = 0; step < Steps; step++)
        {
            var blocked = random.Next(6) == 0 ? _folder.File(Marks[random.Next(Marks.Length)] + ".new") : null;
            if (blocked is not null) Directory.CreateDirectory(blocked);
            var group = $"g{random.Next(2 + (step / 100))}";
            try
            {
                switch (_losses is null ? -1 : random.Next(20))
                {
                    case -1: Start(); break;
                    case < 7: told += Join(group) ? 1 : 0; break;
                    case < 13: Write(group); break;
                    case < 15: Save(); break;
                    case < 17: refused += Recover(new ClusterId($"c{step / 40}")) ? 0 : 1; break;
                    case 17: LoseWhileRunning(group); break;
                    case 18: LoseWhileDown(group); break;
                    default: Crash(); break;
                }
            }
            catch (Exception e) when (blocked is not null && e is UnauthorizedAccessException or RaftConfigurationException)
            {
                // The process ended at this write.
            }

            if (blocked is null) continue;
            Crash();
            Directory.Delete(blocked);
        }

        Assert.True(told > 0 && refused > 0, "The history is too tame.");
    }

    /// <summary>The steps of <c>SqliteMonitor.Begin</c>.</summary>
    private void Start()
    {
        _marks = JournalMarks.Read(_folder.Path);
        _losses = new GroupLosses(_marks);
        if (_isLossUndetected) _losses.RecordForAll("its end is missing");
        _isLossUndetected = false;
        _losses.Begin(_marks.Loss is null ? _stored : [.. _stored.Union(_marks.Groups)]);
    }

    private bool Join(string group)
    {
        var isTold = _losses!.Join(group) is not null;
        Assert.True(isTold || !_mustHear.Contains(group), $"{group} is not told of its loss.");
        Assert.True(!isTold || _mayHear.Contains(group), $"{group} is told of a loss that is not its own, or is recorded.");
        _seen.Add(group);
        _running.Add(group);
        if (!isTold) return false;
        _told.Add(group);
        _recorded.Remove(group);
        return true;
    }

    private void Write(string group)
    {
        if (!_running.Contains(group)) return;
        _written.Add(group);
        _stored.Add(group);
        _losses!.OnWritten(group);
        if (!_told.Remove(group)) return;
        _mustHear.Remove(group);
        _recorded.Add(group);
    }

    private void Save()
    {
        _losses!.Save();
        _mayHear.ExceptWith(_recorded);
    }

    private bool Recover(ClusterId cluster)
    {
        var may = _losses!.TryBeginRecovery(cluster);
        Assert.Equal(!_revoked.Contains(cluster), may);
        _begun.Add(cluster);
        return may;
    }

    /// <summary>If the process ends before this is recorded, the next start finds the journal too short.</summary>
    private void LoseWhileRunning(string group)
    {
        if (!_written.Contains(group) || !_running.Remove(group)) return;
        _recorded.Remove(group);
        _mustHear.Add(group);
        _mayHear.Add(group);
        _revoked.UnionWith(_begun);
        try
        {
            _losses!.RecordFor(group, "it is older");
        }
        catch (UnauthorizedAccessException)
        {
            LoseWhileDown("g0");
            throw;
        }
    }

    /// <param name="vanished">A group of which no event is left. The first group always keeps one.</param>
    private void LoseWhileDown(string vanished)
    {
        Crash();
        if (vanished != "g0") _stored.Remove(vanished);
        _isLossUndetected = true;
        _mustHear.UnionWith(_written);
        _mayHear.UnionWith(_seen);
        _revoked.UnionWith(_begun);
    }

    private void Crash()
    {
        _marks?.Dispose();
        (_marks, _losses) = (null, null);
        _running.Clear();
        _told.Clear();
        _recorded.Clear();
    }
}
