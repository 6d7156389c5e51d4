using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Serialization;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class SerializerTests : IDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_plugin_writes_unbound_types_with_its_serializer_and_still_reads_what_another_has_written()
    {
        await using (var first = await Service.StartAsync(_folder, hocon: Marking.For("snapshot-store.raft")))
        {
            var early = new Probe(first) { Id = "a" };
            await early.WriteAsync(1, new Note("json"));
            await early.SaveAsync(1, new Version(1, 2));
        }

        await using var second = await Service.StartAsync(_folder, hocon: Marking.For("journal.raft"));
        var actor = new Probe(second) { Id = "a" };
        await actor.WriteAsync(2, new Note("own"), "bound");

        Assert.Equal("json Note(own) bound | 3", await actor.ReplayAsync());
        Assert.Equal(new Note("Version(1.2)"), await actor.LoadAsync(SnapshotSelectionCriteria.Latest));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task An_unknown_serializer_fails_the_start()
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Service.StartAsync(_folder, hocon: "akka.persistence.journal.raft.serializer = jsno"));

        Assert.Contains("no serializer has that name", refusal.Message);
    }
}

internal sealed record Note(string Text)
{
    public override string ToString() => Text;
}

/// <summary>Reads anything as a note with its manifest and its bytes, so each round trip shows.</summary>
internal sealed class Marking(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public override int Identifier => 4711;

    public static string For(string plugin) =>
        $"""
        akka.actor.serializers.marking = "{typeof(Marking).AssemblyQualifiedName}"
        akka.persistence.{plugin}.serializer = marking

        """;

    public override string Manifest(object o) => o.GetType().Name;

    public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes($"{obj}");

    public override object FromBinary(byte[] bytes, string manifest) => new Note($"{manifest}({Encoding.UTF8.GetString(bytes)})");
}
