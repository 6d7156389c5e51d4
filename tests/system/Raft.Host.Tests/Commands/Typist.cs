namespace Raft.Host.Tests.Commands;

/// <summary>Types a word at the console. It never runs out, because a command of another test may read there meanwhile.</summary>
internal sealed class Typist(string word) : TextReader
{
    private static readonly SemaphoreSlim Keyboard = new(1);

    /// <summary>Runs a command whose questions get this answer. The process has only one console.</summary>
    public static async Task<string> AnswersAsync(string word, Func<Task<string>> command)
    {
        await Keyboard.WaitAsync();
        var input = Console.In;
        Console.SetIn(new Typist(word));
        try
        {
            return await command();
        }
        finally
        {
            Console.SetIn(input);
            Keyboard.Release();
        }
    }

    public override string ReadLine() => word;
}
