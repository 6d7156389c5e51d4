using Raft.Host.Client;
using Raft.Host.Commands;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary>What the program says to somebody who does not know it yet.</summary>
public sealed class UsageTests
{
    [Theory]
    [InlineData("--help")]
    [InlineData("help")]
    public async Task The_help_has_one_short_line_for_each_command(string word)
    {
        var help = await RunAsync(word);

        var lines = help.Output.Split('\n');
        Assert.Equal((ExitCode.Done, ""), (help.ExitCode, help.Error));
        Assert.Equal(
            RaftCommandLine.Create().Subcommands.Select(command => command.Name),
            lines.Where(line => line.StartsWith(' ')).Select(line => line.Trim().Split(' ')[0]));
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Theory]
    [InlineData("node --help")]
    [InlineData("help gateway")]
    public async Task The_help_of_a_process_lists_its_variables(string line) =>
        Assert.Contains("RAFT_SEED_NODES", (await RunAsync(line)).EndedWith(0).Output, StringComparison.Ordinal);

    [Fact]
    public void The_text_of_a_variable_continues_in_its_column() => Assert.Equal(
        "Variables:\n  RAFT_DATA  data folder;\n             default: data\nSIGTERM stops it.",
        HelpOverview.WrapRows("Variables:\n  RAFT_DATA  data folder; default: data\nSIGTERM stops it.", width: 30));

    [Theory]
    [InlineData("stauts", "raft has no command 'stauts'. Did you mean status?", "raft")]
    [InlineData("stauts --help", "raft has no command 'stauts'. Did you mean status?", "raft")]
    [InlineData("sim --seed 1", "raft has no command 'sim'. Did you mean simulate?", "raft")]
    [InlineData("put colour red", "raft has no command 'put'. Did you mean kv put?", "raft")]
    [InlineData("xylophone", "raft has no command 'xylophone'.", "raft")]
    [InlineData("--nodes 5", "raft has no option '--nodes'. Name the command first, then its options.", "raft")]
    [InlineData("--json status", "raft has no option '--json'. Name the command first, then its options.", "raft")]
    [InlineData("kv", "raft kv needs a command: get, put, delete, list, watch, txn.", "raft kv")]
    [InlineData("kv del x", "raft kv has no command 'del'. Did you mean delete?", "raft kv")]
    [InlineData("kv get", "raft kv get needs the argument KEY.", "raft kv get")]
    [InlineData("kv put x light red", "'red' is an unexpected argument for raft kv put.", "raft kv put")]
    [InlineData("members list --jsno", "raft members list has no option '--jsno'. Did you mean --json?", "raft members list")]
    [InlineData(
        "kv put x --if-absnt",
        "raft kv put has no option '--if-absnt'. Did you mean --if-absent?\nIf it is an argument, write -- before it.",
        "raft kv put")]
    public async Task A_mistake_is_named_with_what_may_be_meant(string line, string error, string command) => Assert.Equal(
        new CommandRun(ExitCode.BadUsage, "", $"{error}\nRun {command} --help for usage.\n"), await RunAsync(line));

    private static Task<CommandRun> RunAsync(string line) => CommandLine.RunAsync([], line.Split(' '));
}
