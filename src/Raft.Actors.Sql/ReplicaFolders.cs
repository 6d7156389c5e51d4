using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>
/// A folder that replicas share, such as the volume of a service: each replica takes a folder <c>n1</c>, <c>n2</c>, … in it that
/// no other process holds, and its node id with it. So a replica is the same node as before, whatever its container is called.
/// </summary>
internal static class ReplicaFolders
{
    /// <summary>The node of the first folder.</summary>
    public static NodeId First { get; } = NameOf(1);

    /// <summary>Takes the best free folder. If none is free, creates the next one.</summary>
    /// <typeparam name="T">A folder that this process holds.</typeparam>
    /// <param name="root">The shared folder.</param>
    /// <param name="prefer">Orders the existing folders, which it gets by number.</param>
    /// <param name="take">Takes an existing folder; null if it can't be had.</param>
    /// <param name="create">Creates and takes a folder; null if another process was faster.</param>
    /// <exception cref="UnusableJournalException">The shared folder can't be used.</exception>
    public static T Claim<T>(
        string root, Func<IEnumerable<NodeId>, IEnumerable<NodeId>> prefer, Func<NodeId, T?> take, Func<NodeId, T?> create)
        where T : class
    {
        // A missing number is never created again: that node had votes and entries which a new one would not know.
        var numbers = Numbers(root);
        var next = numbers.DefaultIfEmpty(0).Max() + 1;
        return prefer(numbers.Select(NameOf)).Select(take)
            .Concat(Enumerable.Range(next, int.MaxValue - next).Select(NameOf).Select(create))
            .First(folder => folder is not null)!;
    }

    /// <summary>Returns the nodes that have a folder, by number.</summary>
    /// <exception cref="UnusableJournalException">The shared folder can't be used.</exception>
    public static IEnumerable<NodeId> In(string root) => Numbers(root).Select(NameOf);

    private static NodeId NameOf(int number) => new($"n{number.ToString(CultureInfo.InvariantCulture)}");

    private static int[] Numbers(string root)
    {
        root = Path.GetFullPath(root);
        try
        {
            var names = Directory.CreateDirectory(root).EnumerateDirectories("n*").Select(d => d.Name);
            return [.. names.Select(Number).Where(n => n > 0).Order()];
        }
        catch (IOException e) when (DiskFull.IsCause(e))
        {
            throw DiskFull.Refuse(root, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new UnusableJournalException($"The data folder {root} can't be used: {e.Message}", e);
        }
    }

    private static int Number(string name) =>
        name is ['n', >= '1' and <= '9', ..]
        && int.TryParse(name.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
}
