using System.CommandLine;
using System.Text;
using Raft.Host.Commands;
using Raft.Host.Tests.Http;

namespace Raft.Host.Tests.Coordination;

/// <summary>A command that runs in this process until it ends, or is stopped like by a signal.</summary>
internal sealed class RunningCommand : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SharedText _output = new();
    private readonly Task<int> _run;

    public RunningCommand(TestNode node, params string[] args)
    {
        var console = new InvocationConfiguration
        {
            Output = _output,
            Error = _output,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        string[] line = [.. args.TakeWhile(word => word != "--"), $"--node={node.Url}", .. args.SkipWhile(word => word != "--")];
        _run = RaftCommandLine.RunAsync(RaftCommandLine.Create(), line, console, _stop.Token);
    }

    /// <summary>Standard output and standard error so far.</summary>
    public string Output => _output.ToString();

    public Task<int> ExitCodeAsync() => _run.WaitAsync(TimeSpan.FromMinutes(2));

    /// <summary>Waits for the first lines.</summary>
    public async Task<string[]> LinesAsync(int count) =>
        (await Eventually.GetAsync(() => Task.FromResult(Output), text => text.Count(c => c == '\n') >= count))
        .Split('\n')[..count];

    public async Task<int> StopAsync()
    {
        await _stop.CancelAsync();
        return await ExitCodeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
        await _output.DisposeAsync();
    }

    private sealed class SharedText : TextWriter
    {
        private readonly StringBuilder _text = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            lock (_text) _text.Append(value);
        }

        public override string ToString()
        {
            lock (_text) return _text.ToString();
        }
    }
}
