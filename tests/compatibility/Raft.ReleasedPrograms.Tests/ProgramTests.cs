using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>A program that follows the docs of the last release keeps working, or the changelog has its step.</summary>
public sealed class ProgramTests
{
    private const string Service = "Service";
    private const string Tests = "Service.Tests";

    private readonly UserBuild _build = new();
    private readonly ConcurrentBag<Failure> _failures = [];

    private readonly ExpectedFailure[] _exceptions =
        ExpectedFailure.Parse(File.ReadLines(Repository.PathOf("tests/compatibility/releases/exceptions.txt")));

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_samples_templates_and_examples_of_the_last_release_fail_only_as_the_exceptions_say()
    {
        using var port = TakePortOfSoleNodes();

        await Parallel.ForEachAsync(
            Programs.Of(new FrozenSources()), new ParallelOptions { MaxDegreeOfParallelism = 3 }, (one, _) => CheckAsync(one));

        var changelog = await File.ReadAllLinesAsync(Repository.PathOf("CHANGELOG.md"));
        var problems = string.Join("\n\n", ExpectedFailure.Problems(_failures, _exceptions, changelog));
        Assert.True(problems == "", $"See tests/compatibility/releases/README.md.\n\n{problems}");
    }

    /// <summary>Nodes without settings that start together could all find it free. Otherwise they take any port.</summary>
    private static Socket TakePortOfSoleNodes()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 4053));
            socket.Listen();
        }
        catch (SocketException)
        {
            // Another process has it, which serves as well.
        }

        return socket;
    }

    private static async Task<string[]> TestAsync(ProgramFolder folder)
    {
        await using var tests = folder.Start(Tests, "Development");

        // A release's tests compute for half a minute, and share the processors with those of other projects.
        return await tests.ExitCodeAsync(TimeSpan.FromMinutes(5)) == 0 ? [] : [tests.Output];
    }

    private async ValueTask CheckAsync(FrozenProgram program)
    {
        var assemblies = await BuildAsync(program);
        foreach (var run in assemblies.ContainsKey(Service) ? program.Runs : [])
            await RunAsync(program, assemblies, run.Name, run.CheckAsync);
        if (assemblies.ContainsKey(Tests)) await RunAsync(program, assemblies, "tests", TestAsync);
    }

    /// <summary>Repeats a check with the remedies of its failures. A failure that outlasts its remedy is a new one.</summary>
    private async Task RunAsync(
        FrozenProgram program, Dictionary<string, byte[]> assemblies, string name, Func<ProgramFolder, Task<string[]>> check)
    {
        List<ExpectedFailure> taken = [];
        while (true)
        {
            using var folder = new ProgramFolder(program, assemblies, taken);
            Failure[] failures = [.. (await check(folder)).Select(text => new Failure($"{program.Name}, {name}", text))];
            foreach (var one in failures)
                _failures.Add(taken.Any(step => step.Explains(one)) ? one with { Check = $"{one.Check}, after its step" } : one);
            ExpectedFailure[] next = [.. _exceptions.Except(taken).Where(one => one.HasRemedy && failures.Any(one.Explains))];
            if (next is []) return;
            taken.AddRange(next);
        }
    }

    /// <summary>Returns the assemblies that compile. An analyzer's error does not keep a program from running.</summary>
    private async Task<Dictionary<string, byte[]>> BuildAsync(FrozenProgram program)
    {
        Dictionary<string, byte[]> assemblies = [];
        var projects = program.Files.Where(file => Path.GetExtension(file.Path) == ".cs")
            .ToLookup(file => file.Path.Split('/')[0]);
        var runner = new Source("FactRunner.cs", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "FactRunner.cs.txt")));
        foreach (var project in projects.OrderBy(project => project.Key == Tests))
        {
            var (assembly, problems) = await _build.CompileAsync(
                project.Key, project.Key == Tests ? project.Append(runner) : project, assemblies.GetValueOrDefault(Service));
            foreach (var problem in problems) _failures.Add(new Failure($"{program.Name}, build", problem));
            if (assembly is null) break;
            assemblies[project.Key] = assembly;
        }

        return assemblies;
    }
}
