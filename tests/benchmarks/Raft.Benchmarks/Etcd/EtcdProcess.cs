using System.ComponentModel;
using System.Diagnostics;

namespace Raft.Benchmarks.Etcd;

/// <summary>A member of an etcd cluster, in its own process. Disposal kills it.</summary>
internal sealed class EtcdProcess : IAsyncDisposable
{
    private const string Program = "etcd";
    private const int LastLines = 5;
    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(10);

    private readonly Process _process;
    private readonly Queue<string> _lines = [];

    private EtcdProcess(Process process) => _process = process;

    /// <summary>The process id.</summary>
    public int Id => _process.Id;

    /// <summary>Whether the process has ended by itself.</summary>
    public bool HasExited => _process.HasExited;

    /// <summary>The last lines that the process printed.</summary>
    public string Output
    {
        get
        {
            lock (_lines) return string.Join('\n', _lines);
        }
    }

    /// <summary>Returns the version of the installed etcd, such as <c>3.4.23</c>.</summary>
    /// <exception cref="InvalidOperationException">etcd is not installed.</exception>
    public static async Task<string> VersionAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(VersionTimeout);
        await using var etcd = Start(["--version"]);
        await etcd._process.WaitForExitAsync(timeout.Token);
        return etcd.Output.Split('\n')
            .Select(line => line.Split(": ", 2))
            .FirstOrDefault(words => words is ["etcd Version", _])?[1] ?? "of an unknown version";
    }

    /// <summary>Starts a process.</summary>
    /// <param name="args">The arguments of <c>etcd</c>.</param>
    /// <exception cref="InvalidOperationException">etcd is not installed.</exception>
    public static EtcdProcess Start(IReadOnlyList<string> args)
    {
        var etcd = new EtcdProcess(new Process
        {
            StartInfo = new ProcessStartInfo(Program, args) { RedirectStandardOutput = true, RedirectStandardError = true },
        });
        etcd._process.OutputDataReceived += (_, e) => etcd.Keep(e.Data);
        etcd._process.ErrorDataReceived += (_, e) => etcd.Keep(e.Data);
        try
        {
            etcd._process.Start();
        }
        catch (Win32Exception e)
        {
            throw new InvalidOperationException(
                $"etcd can't be started ({e.Message}). Install it, on Debian with: apt-get install etcd-server", e);
        }

        etcd._process.BeginOutputReadLine();
        etcd._process.BeginErrorReadLine();
        return etcd;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Keep(string? line)
    {
        if (line is null) return;
        lock (_lines)
        {
            _lines.Enqueue(line);
            if (_lines.Count > LastLines) _lines.Dequeue();
        }
    }
}
