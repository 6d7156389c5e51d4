using CsCheck;

namespace Raft.Actors.Tests;

/// <summary>Makes property tests repeatable. CsCheck's own seed fixes only the first of a test's values.</summary>
internal static class SeededValues
{
    /// <summary>Returns a generator that gives the same sequence of values in each run.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> values) => new Sequence<T>(values);

    private sealed class Sequence<T>(Gen<T> values) : Gen<T>
    {
        private readonly Lock _lock = new();
        private readonly PCG _random = new(stream: 1, seed: 1);

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            lock (_lock) return values.Generate(_random, min, out size);
        }
    }
}
