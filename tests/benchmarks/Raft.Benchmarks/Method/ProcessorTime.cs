using System.Globalization;

namespace Raft.Benchmarks.Method;

/// <summary>The processor time that processes have used, from <c>/proc</c>.</summary>
internal static class ProcessorTime
{
    /// <summary>The unit of <c>/proc</c> on Linux.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns the time of processes and of their children, also of those that have ended.</summary>
    /// <param name="processes">The processes' ids.</param>
    public static TimeSpan Of(IReadOnlyCollection<int> processes) =>
        Tick * Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                ? TicksOf(folder, id, processes)
                : 0)
            .Sum();

    private static long TicksOf(string folder, int id, IReadOnlyCollection<int> processes)
    {
        if (Read(Path.Combine(folder, "stat")) is not { } text) return 0;

        // The second field is the program's name in parentheses, which may contain spaces. So this begins with the third.
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        long Sum(Range range) => fields[range].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
        const int User = 11, EndedUser = 13, End = 15;
        return processes.Contains(id) ? Sum(User..End)
            : processes.Contains(int.Parse(fields[1], CultureInfo.InvariantCulture)) ? Sum(User..EndedUser)
            : 0;
    }

    /// <summary>Returns the text of a file; null if its process has ended meanwhile.</summary>
    private static string? Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
