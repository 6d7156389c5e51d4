using Akka.Configuration;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Where an operator finds the copies that a node has lost in an upgrade.</summary>
public sealed class ReplacedCopiesTests : IDisposable, ILogger
{
    private static readonly ActorRecord Copy = new("{}"u8.ToArray(), [new Reminder("again", Guid.Empty, Due: null)]);

    private readonly string _folder = Directory.CreateTempSubdirectory("raft-replaced-").FullName;
    private readonly List<string> _lines = [];

    private string Kept => Path.Combine(_folder, "jars-0.n1.replaced.jsonl");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void They_are_appended_to_a_file_that_the_log_names()
    {
        Keep(_folder, "Jar/ann");
        Keep(_folder, "Jar/bob");

        Assert.Equal(
            [
                "",
                """{"actor":"Jar/ann","state":"e30=","reminders":["again"]}""",
                """{"actor":"Jar/bob","state":"e30=","reminders":["again"]}""",
            ],
            File.ReadAllLines(Kept));
        Assert.EndsWith($"{Kept}.", _lines[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_a_file_that_can_be_written_the_log_has_each_actor_and_its_hash(bool hasFolder)
    {
        Directory.CreateDirectory(Kept);

        Keep(hasFolder ? _folder : null, "Jar/ann", "Jar/bob");

        Assert.Equal(2, _lines.Count);
        Assert.Matches($"Jar/bob .*hash {Copy.Hash():x16}", _lines[1]);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Add(formatter(state, exception));

    private void Keep(string? folder, params string[] actors)
    {
        var settings = new RaftSettings(ConfigurationFactory.ParseString("""
            akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
            raft { node-id = n1, group = jars-0, bootstrap-expect = 1 }
            """).WithFallback(RaftConfig.Reference));
        ReplacedCopies.Keep(settings.WithMarkerIn(folder), [.. actors.Select(actor => (actor, Copy))], this);
    }
}
