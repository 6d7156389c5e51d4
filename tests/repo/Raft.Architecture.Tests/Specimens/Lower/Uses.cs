using Raft.Architecture.Tests.Specimens.Upper;

namespace Raft.Architecture.Tests.Specimens.Lower;

internal sealed record InAField(List<Above> All);

internal sealed class AsABase : Above;

internal static class InACall
{
    public static int Use() => Above.Number();
}

internal static class InALambda
{
    public static Func<int> Use() => () => Above.Number();
}

internal static class InAnIterator
{
    public static IEnumerable<int> Use()
    {
        yield return Above.Number();
    }
}

internal static class InAnAsyncMethod
{
    public static async Task<int> UseAsync()
    {
        await Task.Yield();
        return Above.Number();
    }
}

internal static class InAPattern
{
    public static bool Use(object thing) => thing is Above;
}
