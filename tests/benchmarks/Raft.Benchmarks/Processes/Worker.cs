using System.Globalization;
using System.Runtime;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Processes;

/// <summary>
/// The side of a process that <see cref="WorkerProcess"/> has started. Each line of its input is an order: a word and numbers.
/// Each gets a marked line of its output: numbers, or why the order failed. Other lines are those of the log.
/// </summary>
internal static class Worker
{
    /// <summary>What an answer begins with.</summary>
    public const string Done = "=";

    /// <summary>What the reason of a failure begins with.</summary>
    public const string Failed = "!";

    /// <summary>The order to say how long the JIT compiler has worked, in ticks.</summary>
    public const string Compiled = "compiled";

    /// <summary>The order to run a load: clients, milliseconds, actors. <see cref="AnswerOf"/> makes the answer.</summary>
    public const string Run = "run";

    /// <summary>Obeys orders until the input ends.</summary>
    /// <param name="request">Sends a request of a load, given the load's number of actors and its own number.</param>
    /// <param name="obey">Obeys all other orders.</param>
    public static async Task ServeAsync(Func<int, int, Task> request, Func<string, int[], Task<long[]>>? obey = null)
    {
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = line.Split(' ');
            int[] numbers = [.. words.Skip(1).Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
            try
            {
                long[] answer = words[0] switch
                {
                    Compiled => [JitInfo.GetCompilationTime().Ticks],
                    Run => AnswerOf(await LoadGenerator.RunAsync(
                        numbers[0], TimeSpan.FromMilliseconds(numbers[1]), (_, number) => request(numbers[2], number))),
                    _ => await (obey ?? throw NoOrder(words[0]))(words[0], numbers),
                };
                Console.WriteLine($"{Done}{string.Join(' ', answer)}");
            }
            catch (Exception e)
            {
                // Whatever it is: the process that gave the order reports it.
                Console.WriteLine($"{Failed}{e.GetType().Name}: {e.Message}".ReplaceLineEndings(" "));
            }
        }
    }

    /// <summary>Returns the exception for a word that is no order.</summary>
    public static ArgumentException NoOrder(string word) => new($"'{word}' is no order.");

    /// <summary>Joins the answers of processes that ran a load at the same time.</summary>
    public static LoadResult ResultOf(long[][] answers) => new(
        Latencies.Join(answers.Select(answer => answer[3..])),
        TimeSpan.FromTicks(answers.Max(answer => answer[0])),
        answers.Sum(answer => answer[1]),
        (int)answers.Sum(answer => answer[2]),
        FirstError: null);

    /// <summary>Returns the answer to the order to run a load.</summary>
    public static long[] AnswerOf(LoadResult result)
    {
        if (result.FirstError is { } error) Console.Error.WriteLine($"{result.Errors} requests failed: {error.Message}");
        return [result.Elapsed.Ticks, result.AllocatedBytes, result.Errors, .. result.Latencies.ToNumbers()];
    }
}
