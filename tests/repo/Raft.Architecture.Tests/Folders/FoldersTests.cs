using System.Xml.Linq;
using Xunit;

namespace Raft.Architecture.Tests.Folders;

/// <summary>The folders of each project use one another only downwards.</summary>
public sealed class FoldersTests
{
    private static readonly Dictionary<string, Arrows> Tables = new Arrows[]
    {
        ActorsArrows.Table,
        AspNetCoreArrows.Table,
        ReplicatedActorsArrows.Table,
        HostArrows.Table,
        PersistenceArrows.Table,
        LeaseArrows.Table,
        ProgramsArrows.Table,
        RemoteArrows.Table,
        SimulationArrows.Table,
    }.ToDictionary(table => table.Project);

    public static TheoryData<string> Projects => [.. Tables.Keys];

    [Theory, MemberData(nameof(Projects))]
    public void The_sources_are_found(string project) => Assert.InRange(Tables[project].Sources.Count(), 2, 1000);

    [Theory, MemberData(nameof(Projects))]
    public void Folders_use_each_other_only_in_the_direction_of_the_design(string project) =>
        AssertNone(Tables[project].Violations(Product.Types).Concat(Tables[project].Violations(Tables[project].Sources)));

    /// <summary>A file beside the folders is in the row of the root, if the table has one.</summary>
    [Theory, MemberData(nameof(Projects))]
    public void Every_folder_has_a_row_in_the_table(string project) =>
        Assert.Empty(Tables[project].Sources
            .Where(f => Tables[project].Rows.All(row => row.Folder != Tables[project].FolderOf(f.Path)))
            .Select(f => $"{project}/{f.Path} is in no folder that the table of arrows has."));

    [Theory, MemberData(nameof(Projects))]
    public void Every_row_of_the_table_has_a_folder(string project) =>
        Assert.Empty(Tables[project].Rows.Select(row => row.Folder)
            .Except(Tables[project].Sources.Select(f => Tables[project].FolderOf(f.Path))));

    [Theory, MemberData(nameof(Projects))]
    public void The_arrows_form_no_circle(string project) =>
        Assert.All(Tables[project].Rows.Index(), row => Assert.All(
            row.Item.MayUse,
            used => Assert.Contains(used, Tables[project].Rows.Take(row.Index).Select(above => above.Folder))));

    /// <summary>A folder uses only the rows above its own, so an area uses only those before it.</summary>
    [Fact]
    public void The_folders_of_the_library_stand_in_six_areas_that_use_each_other_in_one_direction()
    {
        var table = ActorsArrows.Table;
        var areaOf = table.Sources.Select(f => (table.FolderOf(f.Path), f.Path.Split('/')[0])).Distinct().ToDictionary();
        string[] areas = [.. table.Rows.Select(row => areaOf[row.Folder])];

        Assert.Equal(table.Areas, areas.Where((area, i) => i == 0 || areas[i - 1] != area));
    }

    /// <summary>Otherwise a file could stand in one folder and belong to another. A program's start has no namespace.</summary>
    [Theory, MemberData(nameof(Projects))]
    public void A_files_namespace_is_its_folder(string project) =>
        Assert.Empty(Tables[project].Sources
            .Where(f => f.Path != "Program.cs")
            .Where(f => !f.Text.Split('\n').Contains($"namespace {Tables[project].NamespaceOf(f.Path)};"))
            .Select(f => $"{project}/{f.Path} should declare the namespace {Tables[project].NamespaceOf(f.Path)}."));

    /// <summary>A global using would hide an arrow from the other tests.</summary>
    [Theory, MemberData(nameof(Projects))]
    public void A_project_has_no_global_usings(string project)
    {
        var file = XDocument.Load(Repository.PathOf($"{project}/{Tables[project].Namespace}.csproj"));

        Assert.Empty(file.Descendants("Using"));
        Assert.Empty(Repository.Sources(project)
            .Where(f => f.Text.Contains("global using", StringComparison.Ordinal))
            .Select(f => f.Path));
    }

    [Fact]
    public void A_check_of_the_simulation_knows_no_check_of_another_subject()
    {
        var checks = Repository.Sources(SimulationArrows.Checks.Project).ToArray();

        AssertNone(SimulationArrows.Checks.Violations(Product.Types).Concat(SimulationArrows.Checks.Violations(checks)));
        Assert.Equal(
            SimulationArrows.Checks.Rows.Select(row => row.Folder).Order(StringComparer.Ordinal),
            checks.Select(f => SimulationArrows.Checks.FolderOf(f.Path)).Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_folders_of_the_commands_use_each_other_in_the_order_of_the_help() =>
        AssertNone(HostArrows.Commands.Violations(Product.Types));

    /// <summary>Lists all violations whole, which <c>Assert.Empty</c> does not.</summary>
    private static void AssertNone(IEnumerable<string> violations)
    {
        var text = string.Join('\n', violations);
        Assert.True(text.Length == 0, text);
    }
}
