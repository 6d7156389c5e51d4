using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

public sealed class CommandContextTests
{
    private static readonly CommandContext First = At(index: 7);

    /// <summary>Nodes of different versions apply the same command. So these values must never change.</summary>
    [Fact]
    public void Ids_and_random_numbers_are_the_same_in_every_version()
    {
        Assert.Equal("60c2c773-5c97-8b5e-b38b-ede75468d651", $"{First.NewGuid()}");
        Assert.Equal([857, 238, 733], Enumerable.Range(0, 3).Select(_ => First.Random.Next(1000)));
        Assert.Equal("80ED176AAF742A03C348F8", Convert.ToHexString(Bytes(First.Random)));
    }

    [Fact]
    public void Each_id_differs_from_all_others()
    {
        CommandContext[] all = [At(7), At(8), At(7, term: 3), At(7, seconds: 2), At(7, group: "stock")];

        var ids = all.SelectMany(context => new[] { context.NewGuid(), context.NewGuid() });

        Assert.Equal(2 * all.Length, ids.Distinct().Count());
    }

    [Fact]
    public void An_id_is_of_the_version_for_ids_of_ones_own() => Assert.Equal(8, At(7).NewGuid().Version);

    [Fact]
    public void What_a_command_publishes_can_be_tested_without_a_node()
    {
        var context = At(7);
        Assert.Empty(context.Published);

        context.Publish("colour", "red"u8.ToArray());
        context.Publish("shape", null);

        Assert.Equal(["colour", "shape"], context.Published.Select(change => change.Topic));
        Assert.Equal("red"u8, context.Published[0].Value!.Value.Span);
        Assert.Null(context.Published[1].Value);
    }

    private static byte[] Bytes(Random random)
    {
        var bytes = new byte[11];
        random.NextBytes(bytes);
        return bytes;
    }

    private static CommandContext At(long index, long term = 2, double seconds = 1, string group = "orders") =>
        new(new LogIndex(index), new Term(term), TimeSpan.FromSeconds(seconds), new GroupId(group));
}
