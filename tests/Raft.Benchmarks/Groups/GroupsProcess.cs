using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;

namespace Raft.Benchmarks.Groups;

/// <summary>A process with a node of each group, which <see cref="GroupsNode"/> runs. Disposal kills it.</summary>
internal sealed class GroupsProcess : IDisposable
{
    private const double Mebi = 1024 * 1024;

    private readonly Process _process;
    private readonly Channel<string> _answers = Channel.CreateUnbounded<string>();

    /// <summary>Reads the output all the time, because a process stalls when its log has filled the pipe.</summary>
    private GroupsProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, output) => OnLine(output.Data);
        process.BeginOutputReadLine();
    }

    /// <summary>The processor time that the process has used.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>The memory that the process uses now, in MiB.</summary>
    public double Memory
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64 / Mebi;
        }
    }

    /// <summary>Starts a process.</summary>
    /// <param name="data">Folder of the journals.</param>
    /// <param name="number">The number of the process, from 1.</param>
    /// <param name="port">The first of the ports of all processes.</param>
    /// <param name="groups">The number of groups.</param>
    public static GroupsProcess Start(string data, int number, int port, int groups)
    {
        string[] arguments =
        [
            typeof(GroupsProcess).Assembly.Location, GroupsNode.Name, "--data", data,
            "--number", $"{number}", "--port", $"{port}", "--groups", $"{groups}",
        ];
        return new GroupsProcess(Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!);
    }

    /// <summary>Sends a request and returns the numbers of the answer.</summary>
    /// <exception cref="InvalidOperationException">The process has ended.</exception>
    public async Task<double[]> AskAsync(string request, CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync(request.AsMemory(), cancellationToken);
        await _process.StandardInput.FlushAsync(cancellationToken);
        if (!await _answers.Reader.WaitToReadAsync(cancellationToken))
            throw new InvalidOperationException("A process of the groups has ended; its last lines are above.");
        var line = await _answers.Reader.ReadAsync(cancellationToken);
        var numbers = line[GroupsNode.Mark.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return [.. numbers.Select(n => double.Parse(n, CultureInfo.InvariantCulture))];
    }

    /// <summary>Ends the process with SIGKILL.</summary>
    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private void OnLine(string? line)
    {
        if (line is null) _answers.Writer.TryComplete();
        else if (line.StartsWith(GroupsNode.Mark, StringComparison.Ordinal)) _answers.Writer.TryWrite(line);
        else Console.Error.WriteLine(line);
    }
}
