using System.CommandLine;
using Raft.Actors.Formatting;
using Raft.Actors.Groups;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Shared;

/// <summary>
/// A command that talks to a running node. It has the options <c>--node</c> and <c>--json</c>. If the request fails, it prints
/// one line to standard error and returns an <see cref="ExitCode"/> that tells why.
/// </summary>
internal sealed class ClientCommand : Command
{
    private readonly Option<Uri[]> _node;
    private readonly Option<bool> _json;
    private Option<string>? _group;

    /// <param name="name">The command's name.</param>
    /// <param name="description">The help text.</param>
    /// <param name="json">What <c>--json</c> prints, for the help text.</param>
    public ClientCommand(string name, string description, string json)
        : base(name, description)
    {
        Options.Add(_node = NodeOption.Once());
        Options.Add(_json = new Option<bool>("--json") { Description = $"Print {json} as JSON." });
    }

    private ClientCommand(ClientCommand parent, string name, string description)
        : base(name, description) => (_node, _json, _group) = (parent._node, parent._json, parent._group);

    /// <summary>Adds <c>--group</c>, which selects a group of a service, also to the subcommands that are added later.</summary>
    /// <param name="otherwise">What the command means without it.</param>
    public ClientCommand WithGroupOption(string otherwise = "that of the URL")
    {
        Options.Add(_group = new("--group") { Description = $"The group of a service. Default: {otherwise}.", Recursive = true });
        return this;
    }

    /// <summary>Adds a subcommand. Besides its own, it has the same options, which may precede or follow its name.</summary>
    public ClientCommand AddSubcommand(string name, string description, params Symbol[] own)
    {
        _node.Recursive = _json.Recursive = true;
        var command = new ClientCommand(this, name, description);
        foreach (var argument in own.OfType<Argument>()) command.Add(argument);
        foreach (var option in own.OfType<Option>()) command.Add(option);
        Subcommands.Add(command);
        return command;
    }

    /// <summary>Sets the action of the command. If it does not throw, the exit code is <see cref="ExitCode.Done"/>.</summary>
    /// <param name="action">The action.</param>
    /// <param name="ifNoRoute">What to say if the server lacks this part of the API; null for the server's answer.</param>
    public ClientCommand Does(Func<ClientCall, CancellationToken, Task> action, string? ifNoRoute = null) =>
        Does(async (call, token) =>
        {
            try
            {
                await action(call, token).ConfigureAwait(false);
                return ExitCode.Done;
            }
            catch (CommandFailedException e) when (e.IsUnknownPath && ifNoRoute is not null)
            {
                throw new CommandFailedException(ifNoRoute);
            }
        });

    /// <summary>Sets the action of the command, which returns the exit code.</summary>
    public ClientCommand Does(Func<ClientCall, CancellationToken, Task<int>> action) =>
        this.SetReportingAction(async (parsed, token) =>
        {
            using var api = new NodeApi(parsed.GetRequiredValue(_node))
            {
                OnFailover = why => Terminal.WriteLine(parsed.InvocationConfiguration.Error, $"raft: {why}", Tone.Warning),
            };
            if (_group is not null && parsed.GetValue(_group) is { } group)
                await ServiceGroups.SelectAsync(api, group, token).ConfigureAwait(false);
            return await action(new ClientCall(parsed, api, parsed.GetValue(_json)), token).ConfigureAwait(false);
        });

    /// <summary>Runs an action. If a request fails, prints one line to standard error and returns its exit code.</summary>
    public static async Task<int> ReportAsync(
        InvocationConfiguration console, Func<Task<int>> action, CancellationToken cancellationToken)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (Exception e) when (e is CommandFailedException or MembersRefusedException or NoAnswerException)
        {
            Terminal.WriteLine(console.Error, $"raft: {Readable.Printable(e.Message)}", Tone.Bad);
            return (e as CommandFailedException)?.ExitCode
                ?? (e is NoAnswerException ? ExitCode.OutcomeUnknown : ExitCode.Failed);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }
}

/// <summary>One invocation of a <see cref="ClientCommand"/>.</summary>
/// <param name="Parsed">The parsed command line.</param>
/// <param name="Api">The API of the node.</param>
/// <param name="IsJson">Whether <c>--json</c> is given.</param>
internal sealed record ClientCall(ParseResult Parsed, NodeApi Api, bool IsJson)
{
    /// <summary>Standard output.</summary>
    public TextWriter Out => Parsed.InvocationConfiguration.Output;

    /// <summary>Returns a query with one parameter for each option, of the same name. A missing value is empty.</summary>
    public string QueryOf(params Option[] options) => string.Join('&', options.Select(option =>
    {
        var value = Parsed.GetResult(option)?.GetValueOrDefault<object?>();
        return $"{option.Name.TrimStart('-')}={Uri.EscapeDataString(FormattableString.Invariant($"{value}"))}";
    }));

    /// <summary>Sends a GET request and prints the response: unchanged with <c>--json</c>, otherwise as text.</summary>
    /// <returns>The parsed response.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<T> ShowAsync<T>(string path, Action<TextWriter, T> write, CancellationToken cancellationToken)
    {
        using var response = await Api.ReadAsync(path, Error, cancellationToken).ConfigureAwait(false);
        var text = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        var answer = Api.Parse<T>(text);
        await PrintAsync(answer, text, write).ConfigureAwait(false);
        return answer;
    }

    /// <summary>Sends a POST request with a JSON body, and prints the response in the same way.</summary>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task PostAsync<T>(
        string path, object body, Action<TextWriter, T> write, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        var (answer, text) = await Api.WriteAsync<T>(
            HttpMethod.Post, path, JsonContent.Create(body), idempotencyKey: null, cancellationToken, timeout)
            .ConfigureAwait(false);
        await PrintAsync(answer, text, write).ConfigureAwait(false);
    }

    /// <summary>Prints a response: unchanged with <c>--json</c>, otherwise as text.</summary>
    public async Task PrintAsync<T>(T answer, string text, Action<TextWriter, T> write)
    {
        if (IsJson) await Out.WriteLineAsync(text).ConfigureAwait(false);
        else write(Out, answer);
    }

    /// <summary>Standard error.</summary>
    public TextWriter Error => Parsed.InvocationConfiguration.Error;
}

/// <summary>The action of a command whose requests can fail.</summary>
internal static class ReportingAction
{
    /// <summary>Sets an action that runs in <see cref="ClientCommand.ReportAsync"/>, and returns the command.</summary>
    public static T SetReportingAction<T>(this T command, Func<ParseResult, CancellationToken, Task<int>> action)
        where T : Command
    {
        command.SetAction((parsed, stop) =>
            ClientCommand.ReportAsync(parsed.InvocationConfiguration, () => action(parsed, stop), stop));
        return command;
    }
}
