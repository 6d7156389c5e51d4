using System.IO.Pipes;
using Raft.Host.Hooks;
using Xunit;

namespace Raft.Host.Tests.Hooks;

public sealed class HookPipeTests
{
    [Fact]
    public async Task A_reader_that_is_late_gets_what_was_written_and_does_not_wait_for_more()
    {
        using var script = new AnonymousPipeServerStream(PipeDirection.Out);
        using var pipe = new StreamReader(new AnonymousPipeClientStream(PipeDirection.In, script.ClientSafePipeHandle));
        await script.WriteAsync("one\ntwo\n"u8.ToArray());
        var lines = new List<string>();

        await HookPipe.ReadAsync(pipe, new HookOutput(lines.Add), new CancellationToken(canceled: true));

        Assert.Equal(["one", "two"], lines);
    }
}
