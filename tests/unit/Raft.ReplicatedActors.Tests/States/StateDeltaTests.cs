using System.Text;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

public sealed class StateDeltaTests
{
    [Theory]
    [InlineData(1_000_000, 20)]
    [InlineData(1_000_000, 1_005)]
    [InlineData(10_000_000, 1_005)]
    public void A_small_change_of_a_large_state_is_small(int bytes, int sharedText)
    {
        var text = new string('x', sharedText);
        var before = Encoding.UTF8.GetBytes(string.Concat(
            Enumerable.Range(100_000, bytes / (sharedText + 19)).Select(id => $$"""{"I":{{id}},"T":"{{text}}"}""")));
        var (third, end) = (before.Length / 3, before.Length - 100);
        byte[][] changes =
        [
            before,
            [.. before[..10], 1, .. before[11..end], 2, .. before[(end + 1)..]],
            [.. before[..third], 1, 2, 3, .. before[third..]],
            [.. before[..2], .. before[5_000..], 1, 2, 3],
            [1, .. before[third..], .. before[..third], 2],
            [1, .. before[..third], 2, .. before[(third + 70_000)..end], 3],
        ];

        foreach (var after in changes)
        {
            var delta = StateDelta.Create(before, after)!;
            Assert.InRange(delta.Length, 1, 200);
            Assert.True(StateDelta.Apply(before, delta).AsSpan().SequenceEqual(after));
        }
    }

    [Fact]
    public void Any_edits_are_restored_and_always_written_alike()
    {
        var smaller = 0;
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            var before = Bytes(random, random.Next(3_000));
            var after = before;
            for (var edits = random.Next(8); edits > 0; edits--)
            {
                var from = random.Next(after.Length + 1);
                var to = Math.Min(after.Length, from + random.Next(100));
                var inserted = random.Next(3) == 0 ? after[..random.Next(from + 1)] : Bytes(random, random.Next(40));
                after = [.. after[..from], .. inserted, .. after[to..]];
            }

            if (StateDelta.Create(before, after) is not { } delta) continue;
            smaller++;
            Assert.True(delta.Length < after.Length, $"seed {seed}");
            Assert.True(StateDelta.Apply(before, delta).AsSpan().SequenceEqual(after), $"seed {seed}");
            Assert.Equal(delta, StateDelta.Create(before, after));
        }

        Assert.InRange(smaller, 1_800, 2_000);
    }

    [Fact]
    public void States_with_nothing_in_common_have_no_difference()
    {
        var (before, after) = (new byte[5_000], new byte[5_000]);
        new Random(1).NextBytes(before);
        new Random(2).NextBytes(after);

        Assert.Null(StateDelta.Create(before, after));
        Assert.Null(StateDelta.Create(default, after));
        Assert.Null(StateDelta.Create(before, default));
    }

    [Fact]
    public void Damage_and_another_state_are_noticed()
    {
        var before = new byte[500];
        new Random(3).NextBytes(before);
        var delta = StateDelta.Create(before, (byte[])[.. before[..100], 1, 2, .. before[200..], 3])!;

        for (var at = 0; at < delta.Length; at++)
        {
            Assert.Throws<FormatException>(() => StateDelta.Apply(before, delta.AsMemory(0, at)));
            for (var bit = 0; bit < 8; bit++)
            {
                var damaged = delta.ToArray();
                damaged[at] ^= (byte)(1 << bit);
                Assert.Throws<FormatException>(() => StateDelta.Apply(before, damaged));
            }
        }

        Assert.Throws<FormatException>(() => StateDelta.Apply(before.AsMemory(1), delta));
        before[7]++;
        Assert.Throws<FormatException>(() => StateDelta.Apply(before, delta));
    }

    [Fact]
    public void The_format_never_changes() => Assert.Equal(
        "893B32EF6BBE01E034333F0002372721",
        Convert.ToHexString(StateDelta.Create(
            """{"Owner":"Ann Smith","Balance":100,"Currency":"EUR"}"""u8.ToArray(),
            """{"Owner":"Ann Smith","Balance":70,"Currency":"EUR"}"""u8.ToArray())!));

    /// <summary>Few different bytes make many blocks equal.</summary>
    private static byte[] Bytes(Random random, int count)
    {
        var different = 1 << random.Next(9);
        return [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next(different))];
    }
}
