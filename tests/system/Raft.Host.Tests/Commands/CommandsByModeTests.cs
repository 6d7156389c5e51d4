using System.CommandLine;
using Raft.Host.Client;
using Raft.Host.Commands;
using Raft.Host.Commands.Using;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Services.Placement;
using Raft.Testing.Services;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Host.Tests.Commands;

/// <summary>Each command that asks a server works with each kind of server, or is refused in one line.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class CommandsByModeTests(SharedNode node, ActorService service, ITestOutputHelper log)
    : IClassFixture<SharedNode>, IClassFixture<ActorService>
{
    private static readonly string[] Endless = ["watch", "kv watch", "elect", "lease keep-alive"];

    /// <summary>The arguments of the commands for which a 7 in each required place is not valid.</summary>
    private static readonly Dictionary<string, string> Arguments = new()
    {
        ["bench"] = "--count 1 --warmup 0 --clients 1",
        ["kv put"] = "key value",
        ["kv delete"] = "key",
        ["kv txn"] = """{"then":[{"get":"key"}]}""",
        ["lease grant"] = "1m",
        ["lock"] = "job -- dotnet --list-runtimes",
        ["token create"] = "ann --role read",
        ["recover"] = "--lost 7",
        ["members add"] = "7 --no-wait",
        ["members promote"] = "7 --no-wait",
        ["members replace"] = "7 8 --no-wait",
        ["groups create"] = "orders --kind orders",
        ["groups drop"] = "orders --yes",
        ["effects drop"] = $"{Guid.AllBitsSet}",
        ["messages resend"] = "--all",
        ["messages discard"] = "--all --yes",
        ["workflows show"] = "Order 7",
        ["workflows resume"] = "Order 7 --yes",
        ["workflows cancel"] = "Order 7 --yes",
        ["workflows terminate"] = "Order 7 --yes",
    };

    [Fact]
    public Task A_node_serves_or_refuses_each_command() => RunAllAsync($"{node.Node.Url}");

    [Theory]
    [InlineData("raft")]
    [InlineData("group")]
    public Task A_service_serves_or_refuses_each_command(string path) => RunAllAsync($"{service.Url}{path}");

    [Fact]
    public async Task A_service_with_placement_serves_or_refuses_each_command()
    {
        await using var fleet = new Fleet { Tills = tills => tills.MaxGroups = 2 };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);

        await RunAllAsync($"{fleet.UrlOf(1)}/raft");
    }

    private static IEnumerable<(string Name, Command Command)> AskingIn(Command parent, string path, bool inheritsNode) =>
        parent.Subcommands.SelectMany(command =>
        {
            var (name, option) = ($"{path} {command.Name}".Trim(), command.Options.FirstOrDefault(one => one.Name == "--node"));
            var below = AskingIn(command, name, inheritsNode || option?.Recursive == true);
            return command.Action is not null && (inheritsNode || option is not null) ? below.Prepend((name, command)) : below;
        });

    private async Task RunAllAsync(string url)
    {
        using var folder = new TempFolder();
        var root = RaftCommandLine.Create(KeyValueCommands.Create(), _ => throw new InvalidOperationException("No node starts."));
        var commands = AskingIn(root, "", inheritsNode: false).ExceptBy(Endless, one => one.Name).ToArray();
        Assert.InRange(commands.Length, 30, int.MaxValue);
        await Assert.AllAsync(commands, async one =>
        {
            var arguments = Arguments.GetValueOrDefault(one.Name)?.Split(' ') ?? one.Command.Arguments
                .Where(argument => argument.Arity.MinimumNumberOfValues > 0)
                .Select(argument => argument.Name == "FILE" ? Path.Combine(folder.Path, "file") : "7");
            var run = await CommandLine.RunAsync([], [.. one.Name.Split(' '), "--node", url, .. arguments]);
            log.WriteLine($"{one.Name}: {run.ExitCode} {run.Error.Trim()}");
            if (run.ExitCode is ExitCode.Done or ExitCode.Warnings or ExitCode.Problems) return;

            // Lines of progress may come before the refusal.
            Assert.Single(run.Error.Trim().Split('\n').SkipWhile(line => !line.StartsWith("raft: ", StringComparison.Ordinal)));
            Assert.DoesNotContain("Exception", run.Error, StringComparison.Ordinal);
            Assert.Contains(run.ExitCode, (int[])[ExitCode.Failed, ExitCode.NotNow]);
        });
    }
}
