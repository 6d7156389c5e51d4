using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Locking;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft lock</c> and <c>raft elect</c>: hold a lock, for a command or until interrupted.</summary>
internal sealed class LockCommand : Command
{
    private const string OfCommand = """

        The command gets RAFT_LOCK_NAME, RAFT_LOCK_KEY, RAFT_LOCK_LEASE and RAFT_LOCK_FENCING_TOKEN, and the signals that raft
        gets. It is ended with its children before the lock can expire. The exit code is that of the command, 8 if another
        process holds the lock when the wait is over, or 9 if the lock is lost.
        """;

    private readonly Argument<string> _name = NameArgument("The name; slashes may structure it.");
    private readonly Option<Uri[]> _nodes = NodeOption.Several();

    private readonly Argument<string[]> _words = new("COMMAND")
    {
        Description = "After --, the program to run and its arguments. Without one, raft holds until it is interrupted.",
    };

    private readonly Option<TimeSpan?> _timeToLive = DurationArgument.TimeToLive(
        $"How long others wait if this process dies, {DurationArgument.Rule}. It outlasts an outage of the cluster of almost "
        + "half this time. Default: 15s.");

    private readonly Option<TimeSpan?> _timeout = DurationArgument.Timeout("Wait at most this long. Default: without limit.");
    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Don't wait for another holder." };

    private readonly Option<bool> _json = new("--json")
    {
        Description = "Without a command, print the holder as a line of JSON, with its value in base64.",
    };

    private LockCommand(string name, string description, Argument? value = null)
        : base(name, $"{description}\n{OfCommand.ReplaceLineEndings(" ").Trim()}")
    {
        foreach (var argument in new[] { _name, value, _words }.OfType<Argument>()) Arguments.Add(argument);
        foreach (var option in new Option[] { _timeToLive, _timeout, _noWait, _json, _nodes }) Options.Add(option);
        Validators.Add(result =>
        {
            if (result.GetResult(_timeout) is not null && result.GetValue(_noWait))
                result.AddError("Use either --timeout or --no-wait.");
        });
    }

    /// <summary>Creates <c>raft lock</c>.</summary>
    public static Command CreateLock()
    {
        var value = new Option<string?>("--value")
        {
            Description = "What raft locks shows of this holder. Default: the host name and the process id.",
            HelpName = "TEXT",
        };
        var command = new LockCommand("lock", "Wait for a lock, and hold it while a command runs. raft locks lists the locks.")
        {
            value,
        };
        command.Does((parsed, store, signals) => command.HoldAsync(
            parsed, parsed.GetValue(value) ?? $"{Environment.MachineName}:{Environment.ProcessId}", store, signals));
        return command;
    }

    /// <summary>Creates <c>raft elect</c>.</summary>
    public static Command CreateElect()
    {
        var value = TextOption.Argument("VALUE", "What observers see while this process leads, such as its address.");
        var observe = new Option<bool>("--observe", "--listen")
        {
            Description = "Don't campaign; print the leader, and again after each change.",
        };
        var command = new LockCommand(
            "elect", "Campaign in an election, which is a lock with a value, and lead while a command runs.", value) { observe };
        command.Validators.Add(result =>
        {
            if (result.GetValue(observe) == result.GetResult(value) is { Tokens.Count: > 0 })
                result.AddError("Use either VALUE to campaign, or --observe.");
            if (result.GetValue(observe) && (result.GetResult(command._timeout) is not null || result.GetValue(command._noWait)))
                result.AddError("--observe has no end. To read the leader once, use raft locks NAME.");
        });
        command.Does((parsed, store, signals) => parsed.GetValue(value) is { } own
            ? command.HoldAsync(parsed, own, store, signals)
            : command.ObserveAsync(parsed, store, signals.Stop));
        return command;
    }

    /// <summary>Creates the argument NAME.</summary>
    public static Argument<string> NameArgument(string description) => new Argument<string>("NAME") { Description = description }
        .Refusing(name => LockClient.IsValidName(name, out var problem) ? null : problem)
        .Refusing(name => name is "." or ".." ? $"The name '{name}' can't be used over HTTP, because every URL drops it." : null);

    private void Does(Func<ParseResult, RaftKeyValueClient, Signals, Task<int>> action) =>
        SetAction(async (parsed, cancellationToken) =>
        {
            using var signals = new Signals(cancellationToken);
            return await ClientCommand.ReportAsync(
                parsed.InvocationConfiguration,
                () => StoreConnection.UseAsync(parsed.GetRequiredValue(_nodes), store => action(parsed, store, signals)),
                signals.Stop).ConfigureAwait(false);
        });

    /// <summary>Without the dashes raft would take the command's options, and with a missing argument its program.</summary>
    private string[] WordsOf(ParseResult parsed)
    {
        var words = parsed.GetValue(_words) ?? [];
        var fromDashes = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count();
        var usage = $"raft {Name} {string.Join(' ', Arguments.SkipLast(1).Select(argument => argument.Name))}";
        return fromDashes == (words.Length == 0 ? 0 : words.Length + 1)
            ? words
            : throw new CommandFailedException($"write {usage} [OPTIONS] -- COMMAND [ARGUMENTS].", ExitCode.BadUsage);
    }

    private async Task<int> HoldAsync(ParseResult parsed, string value, RaftKeyValueClient store, Signals signals)
    {
        var name = parsed.GetRequiredValue(_name);
        var options = new LockOptions { Value = Encoding.UTF8.GetBytes(value) };
        if (parsed.GetValue(_timeToLive) is { } timeToLive) options = options with { TimeToLive = timeToLive };
        var command = WordsOf(parsed) is [_, ..] words ? new LockedCommand(words, options.TimeToLive) : null;
        command?.RequireProgram();

        var timeout = parsed.GetValue(_noWait) ? TimeSpan.Zero : parsed.GetValue(_timeout) ?? Timeout.InfiniteTimeSpan;
        await using var held = await store.Coordinator.TryAcquireAsync(name, timeout, options, signals.Stop).ConfigureAwait(false)
            ?? throw new CommandFailedException(
                $"another process holds the lock '{name}'; raft locks shows which.", ExitCode.LockHeld);
        signals.Stop.ThrowIfCancellationRequested();
        if (command is not null) return await command.RunAsync(held, signals).ConfigureAwait(false);

        var own = new LockContender(held.Key, held.Lease, held.FencingToken, options.Value, held.FencingToken);
        await PrintAsync(parsed, own, signals.Stop).ConfigureAwait(false);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, signals.Stop);
        await Task.Delay(Timeout.Infinite, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        signals.Stop.ThrowIfCancellationRequested();
        throw new CommandFailedException(
            $"the lock '{name}' was lost. Its lease was revoked, or could not be renewed in time.", ExitCode.LockLost);
    }

    /// <summary>The observation outlasts any outage, so a first read must reveal a wrong address.</summary>
    private async Task<int> ObserveAsync(ParseResult parsed, RaftKeyValueClient store, CancellationToken cancellationToken)
    {
        var name = parsed.GetRequiredValue(_name);
        await store.Locks.GetHolderAsync(name, cancellationToken).ConfigureAwait(false);
        await foreach (var holder in store.Coordinator.ObserveAsync(name, cancellationToken).ConfigureAwait(false))
            await PrintAsync(parsed, holder, cancellationToken).ConfigureAwait(false);
        return ExitCode.Done;
    }

    private async Task PrintAsync(ParseResult parsed, LockContender? holder, CancellationToken cancellationToken)
    {
        var output = parsed.InvocationConfiguration.Output;
        var line = new HolderLine(parsed.GetRequiredValue(_name), holder is null ? null : ContenderAnswer.Of(holder));
        await output.WriteLineAsync(
            parsed.GetValue(_json) ? RaftJson.Text(line) : LockText.Holder(line.Name, line.Holder), CancellationToken.None)
            .ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private sealed record HolderLine(string Name, ContenderAnswer? Holder);
}
