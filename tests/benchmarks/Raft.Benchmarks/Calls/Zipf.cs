namespace Raft.Benchmarks.Calls;

/// <summary>Draws numbers from 0 by Zipf's law: the smaller a number is, the more often it comes.</summary>
internal sealed class Zipf
{
    private const double Exponent = 0.99;

    private readonly double[] _sums;

    public Zipf(int count)
    {
        var sum = 0.0;
        _sums = [.. Enumerable.Range(1, count).Select(rank => sum += Math.Pow(rank, -Exponent))];
    }

    public int Next()
    {
        var found = Array.BinarySearch(_sums, Random.Shared.NextDouble() * _sums[^1]);
        return found < 0 ? ~found : found;
    }
}
