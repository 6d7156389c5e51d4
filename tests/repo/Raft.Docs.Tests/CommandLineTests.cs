using System.Text.RegularExpressions;
using Raft.Host.Commands;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The parser of <c>raft</c> accepts the command lines in the docs. Nothing is run.</summary>
public sealed partial class CommandLineTests
{
    [Fact]
    public void Every_raft_command_in_a_shell_block_parses()
    {
        var root = RaftCommandLine.Create();
        var commands = (
            from page in Page.Guides
            from block in page.Blocks("bash", "sh", "shell", "console")
            from arguments in RaftArguments(block.Lines.ToString(), hasOutput: block.Info == "console")
            select (Place: page.PlaceOf(block), Arguments: arguments)).ToArray();

        Assert.NotEmpty(commands);
        Problems.AssertNone(
            from command in commands
            from error in RaftCommandLine.Parse(root, command.Arguments).Errors
            select $"{command.Place}: raft {command.Arguments}: {error.Message}");
    }

    [Theory]
    [InlineData("raft status   # like raft members", "status")]
    [InlineData("RAFT_NODE_ID=n1 raft node &", "node")]
    [InlineData("raft log \\\n--json 2>&1 | jq . && raft doctor > out", "log --json", "doctor")]
    [InlineData("raft kv put k 'a | b'", "kv put k \"a | b\"")]
    [InlineData("for n in a b; do raft cert node $n; done", "cert node 1")]
    [InlineData("t=$(docker-compose exec -T node raft token list)", "token list")]
    [InlineData("kubectl exec raft-0 -- raft status", "status")]
    [InlineData("./dev raft dev", "dev")]
    [InlineData("createdb raft --owner raft")]
    [InlineData("# first; raft knows")]
    public void A_command_is_found_wherever_a_shell_would_run_it(string script, params string[] arguments) =>
        Assert.Equal(arguments, RaftArguments(script, hasOutput: false));

    [Fact]
    public void The_output_of_a_command_is_no_command() =>
        Assert.Equal(["status"], RaftArguments("$ raft status\nraft is well", hasOutput: true));

    /// <summary>A variable becomes 1, which is a name, a number and a path.</summary>
    private static IEnumerable<string> RaftArguments(string script, bool hasOutput) =>
        from line in script.Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
        where !hasOutput || line.StartsWith("$ ", StringComparison.Ordinal)
        from call in Call().Matches(Comment().Replace(hasOutput ? line[2..] : line, ""))
        let arguments = Variable().Replace(call.Groups["arguments"].Value, "1").Replace('\'', '"').Trim()
        where arguments.Length > 0
        select arguments;

    [GeneratedRegex(
        """
        (^ | [;&|(] | \b(do|then|until|while|if|sudo|time)\s | \./dev\s | \s--\s | compose\sexec\s(-T\s)?\w+\s)
        \s* (\w+=\S*\s+)* (\./)?raft\s
        (?<arguments> ( "[^"]*" | '[^']*' | \$\([^)]*\) | (?!\s\d>)[^;&|()<>] )* )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Call();

    [GeneratedRegex(@"(^|\s)#.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\$(\w+|\{[^}]*\}|\([^)]*\))")]
    private static partial Regex Variable();
}
