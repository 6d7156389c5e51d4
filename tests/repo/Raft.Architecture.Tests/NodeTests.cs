using System.Text.RegularExpressions;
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
        var first = File.ReadAllText(Repository.PathOf("src/Raft.Actors/Consensus/Nodes/RaftNode.cs"));
        var fields = Product.Node.Members.OfType<FieldMember>()
            .Where(field => field.IsStatic != true && !field.Name.StartsWith('<'))
            .Select(field => field.Name)
            .ToArray();

        Assert.InRange(fields.Length, 7, 12);
        Assert.All(fields, name => Assert.Matches($@"\n    private [\w<>?, ]+ {name}( =|;)", first));
    }

    /// <summary>What Figure 2 does not describe belongs in a handler.</summary>
    [Fact]
    public void The_node_has_fewer_than_1500_lines_in_all_its_files() =>
        Assert.InRange(
            Repository.Sources("src/Raft.Actors")
                .Where(file => Regex.IsMatch(file.Text, @"\bclass RaftNode\b"))
                .Sum(file => file.Text.Count(c => c == '\n')),
            500,
            1499);

    /// <summary>The others get the state as <c>IRaftState</c>, which has no setters.</summary>
    [Fact]
    public void Only_the_node_an_installed_snapshot_and_a_forced_cluster_change_term_vote_commit_index_or_role() =>
        Assert.Equal(
            ["ForcedNewCluster", "RaftNode", "RaftState", "SnapshotInstaller"],
            Product.Types
                .Where(type => type.Calls().Any(call => call.DeclaringType.Name == "RaftState"
                    && (call.ShortName() == "StartTerm" || call.Name.StartsWith("set_", StringComparison.Ordinal))))
                .Select(type => type.Name)
                .Order(StringComparer.Ordinal));
}
