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

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_samples_templates_and_examples_of_the_last_release_fail_only_as_the_exceptions_say()
    {
        using var port = TakePortOfSoleNodes();

        await Parallel.ForEachAsync(
            Programs.Of(new FrozenSources()), new ParallelOptions { MaxDegreeOfParallelism = 3 }, (one, _) => CheckAsync(one));

        var problems = string.Join("\n\n", Exceptions.Problems(
            _failures,
            await File.ReadAllLinesAsync(Repository.PathOf("tests/compatibility/releases/exceptions.txt")),
            await File.ReadAllLinesAsync(Repository.PathOf("CHANGELOG.md"))));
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

    private async ValueTask CheckAsync(FrozenProgram program)
    {
        var assemblies = await BuildAsync(program);
        foreach (var run in assemblies.ContainsKey(Service) ? program.Runs : [])
        {
            using var folder = new ProgramFolder(program, assemblies);
            Note(program, run.Name, await run.CheckAsync(folder));
        }

        if (!assemblies.ContainsKey(Tests)) return;
        using var ofTests = new ProgramFolder(program, assemblies);
        await using var tests = ofTests.Start(Tests, "Development");
        if (await tests.ExitCodeAsync() != 0) Note(program, "tests", [tests.Output]);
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
            Note(program, "build", problems);
            if (assembly is null) break;
            assemblies[project.Key] = assembly;
        }

        return assemblies;
    }

    private void Note(FrozenProgram program, string check, string[] problems)
    {
        foreach (var problem in problems) _failures.Add(new Failure($"{program.Name}, {check}", problem));
    }
}
