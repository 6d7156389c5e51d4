using ArchUnitNET.Domain;
using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>What the node's actor may hold, and who may write to the journal.</summary>
public sealed class NodeTests
{
    private static readonly string[] Writes =
    [
        "Persist", "PersistAll", "PersistAsync", "PersistAllAsync", "Defer", "DeferAsync", "DeleteMessages", "SaveSnapshot",
        "DeleteSnapshot", "DeleteSnapshots",
    ];

    /// <summary>
    /// An import writes the journal of a node that has never run, and the journal of a dropped group is deleted when its node has
    /// ended. For <c>IJournalOwner</c> the compiler gives the node methods that only forward to those of its base class.
    /// </summary>
    [Fact]
    public void Only_the_durable_journal_writes_to_the_journal_or_deletes_from_it() =>
        Assert.Equal(
            ["DurableJournal", "JournalDeletion", "SnapshotImport"],
            Product.Types
                .Where(type => type.Assembly == Product.Node.Assembly)
                .Where(type => type.Members.Any(member => member.Calls().Any(call =>
                    Writes.Contains(call.ShortName())
                    && member.ShortName() != $"Raft.Actors.Storage.IJournalOwner.{call.ShortName()}")))
                .Select(type => type.Name)
                .Order(StringComparer.Ordinal));

    /// <summary>Partial files split a class for the eye, not for the state: what has fields of its own is an object.</summary>
    [Fact]
    public void All_fields_of_the_node_stand_in_its_first_file()
    {
        var first = File.ReadAllText(Repository.PathOf("src/Raft.Actors/Nodes/RaftNode.cs"));
        var fields = Product.Node.Members.OfType<FieldMember>()
            .Where(field => field.IsStatic != true && !field.Name.StartsWith('<'))
            .Select(field => field.Name)
            .ToArray();

        Assert.InRange(fields.Length, 10, 24);
        Assert.All(fields, name => Assert.Matches($@"\n    private [\w<>?, ]+ {name}( =|;)", first));
    }
}
