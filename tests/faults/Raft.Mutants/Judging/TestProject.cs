using System.Diagnostics;
using System.Globalization;
using System.Xml.Linq;
using Raft.Mutants.Catalogues;
using Raft.Mutants.Compiling;

namespace Raft.Mutants.Judging;

/// <summary>Judges mutants by tests: a test must pass without its mutant and fail with it.</summary>
internal sealed class TestProject
{
    private readonly string _assembly;
    private readonly Lazy<Task<ILookup<string, string>>> _unmutated;

    /// <param name="assembly">The copy of a test project that has the mutated libraries.</param>
    /// <param name="tests">All tests that will be needed. One process runs them without a mutant.</param>
    public TestProject(string assembly, IReadOnlyList<string> tests)
    {
        _assembly = assembly;
        _unmutated = new(() => RunAsync(0, tests));
    }

    /// <summary>Judges by the outcomes of a test's cases, of which a theory has several.</summary>
    public static Verdict Judge(string test, IEnumerable<string> unmutated, IEnumerable<string> mutated) =>
        !unmutated.Contains("Passed") || unmutated.Contains("Failed")
            ? new(false, $"{test} does not pass without the mutant; its project's mutant-0.trx in artifacts/mutants says why")
        : mutated.Contains("Failed") ? new(true, test)
        : mutated.Contains("Passed") ? new(false, $"survived {test}")
        : new(false, $"{test} did not end, or crashed the process");

    public async Task<Verdict> JudgeAsync(Mutant mutant)
    {
        var test = mutant.Test!;
        var mutated = await RunAsync(mutant.Number, [test]);
        return Judge(test, (await _unmutated.Value)[test], mutated[test]);
    }

    /// <summary>Returns the outcomes by <c>Class.Method</c>.</summary>
    private async Task<ILookup<string, string>> RunAsync(int mutant, IEnumerable<string> tests)
    {
        var log = Path.Combine(Path.GetDirectoryName(_assembly)!, $"mutant-{mutant}.trx");
        var filter = string.Join('|', tests.Select(test => $"FullyQualifiedName~.{test}"));
        // Listing the cases of all theories would take longer than the test.
        string[] options = ["--filter", filter, "--logger", $"trx;LogFileName={log}", "--", "xUnit.PreEnumerateTheories=false"];
        var start = new ProcessStartInfo("dotnet", ["test", _assembly, .. options])
        {
            WorkingDirectory = Path.GetDirectoryName(_assembly),
            Environment = { [Schemata.Variable] = mutant.ToString(CultureInfo.InvariantCulture) },
        };
        await Programs.RunAsync(start, Programs.Limit);
        return (File.Exists(log) ? XDocument.Load(log).Descendants() : [])
            .Where(element => element.Name.LocalName == "UnitTestResult")
            .ToLookup(
                result => string.Join('.', result.Attribute("testName")!.Value.Split('(')[0].Split('.').TakeLast(2)),
                result => result.Attribute("outcome")!.Value);
    }
}
