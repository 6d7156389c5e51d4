using System.CommandLine;
using System.CommandLine.Parsing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Inspecting;

/// <summary>The part of <c>raft kinds</c> that searches, counts and checks by indexes.</summary>
/// <param name="prefix">The option <c>--prefix</c>, which a search shares with a listing.</param>
/// <param name="after">The option <c>--after</c>.</param>
/// <param name="limit">The option <c>--limit</c>.</param>
internal sealed class KindSearch(Option prefix, Option after, Option limit)
{
    private readonly Option<string> _by =
        new Option<string>("--by") { Description = "With KIND: search by this indexed member, in its order.", HelpName = "INDEX" }
            .Refusing(text => text.Length == 0 ? "--by is empty. raft kinds lists the indexes." : null);

    private readonly Option<string[]> _is =
        new("--is") { Description = "With --by: the value to find. Repeat it for a tuple's first members.", HelpName = "VALUE" };

    private readonly Option<string[]> _in =
        new("--in") { Description = "With --by: one of several values to find. Repeat it for each.", HelpName = "VALUE" };

    private readonly Option<bool> _isNull = Flag("--is-null", "With --by: takes the place of an --is whose value is null.");
    private readonly Option<bool> _descending = Flag("--descending", "With --by: show the highest value first.");
    private readonly Option<bool> _count = Flag("--count", "With KIND: print only the number of actors that are found.");
    private readonly Option<bool> _check = Flag("--check", "With KIND: compare indexes with states; exit with 1 if they differ.");

    private readonly OrderedDictionary<string, Option<string>> _bounds = new()
    {
        ["above"] = Bound("--above", "greater values"),
        ["atLeast"] = Bound("--at-least", "this value and greater ones"),
        ["below"] = Bound("--below", "smaller values"),
        ["atMost"] = Bound("--at-most", "this value and smaller ones"),
        ["startsWith"] = Bound("--starts-with", "texts that start with this one"),
    };

    public Option[] Options => [_by, .. OfIndex, _count, _check];

    private Option[] OfIndex => [_is, _isNull, _in, .. _bounds.Values, _descending];

    public bool IsAsked(ParseResult parsed) => FirstGiven(parsed.CommandResult, Options) is not null;

    /// <summary>Says why an option would be ignored; null if none would.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="namesKind">Whether it has a kind and no name.</param>
    /// <param name="consistency">The option <c>--consistency</c>.</param>
    public string? ProblemOf(CommandResult line, bool namesKind, Option consistency)
    {
        string? Clash(Option one, params Option[] others) =>
            FirstGiven(line, one) is not null && FirstGiven(line, others) is { } other
                ? $"{one.Name} can't be combined with {other.Name}."
                : null;

        if (FirstGiven(line, Options) is not { } first) return null;
        if (!namesKind) return $"{first.Name} needs a KIND, and no NAME.";
        if (first != _by && FirstGiven(line, OfIndex) is { } condition) return $"{condition.Name} needs --by INDEX.";
        return Clash(first, consistency) ?? Clash(_check, _by, _count, prefix, after) ?? Clash(_count, _descending, after, limit);
    }

    public async Task RunAsync(ClientCall call, string kind, CancellationToken cancellationToken)
    {
        var api = new StateApi(call, kind);
        var run = call.Parsed.GetValue(_check) ? CheckAsync(call, api, cancellationToken)
            : call.Parsed.GetValue(_count) ? CountAsync(call, api, cancellationToken)
            : SearchAsync(call, api, cancellationToken);
        await run.ConfigureAwait(false);
    }

    public static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero };

    private static Option<string> Bound(string name, string what) =>
        new(name) { Description = $"With --by: find only {what}.", HelpName = "VALUE" };

    private static Option? FirstGiven(CommandResult line, params Option[] options) =>
        options.FirstOrDefault(option => line.GetResult(option) is { Implicit: false });

    private async Task SearchAsync(ClientCall call, StateApi api, CancellationToken cancellationToken)
    {
        var order = call.Parsed.GetValue(_descending) ? "&descending=true" : "";
        var route = $"search?{ConditionsOf(call)}{order}&{call.QueryOf(after, limit)}";
        var (page, text) = await api.GetAsync<SearchAnswer>(route, cancellationToken).ConfigureAwait(false);
        await call.PrintAsync(page, text, (output, _) => StatesText.Write(output, page, call.Parsed.GetRequiredValue(_by)))
            .ConfigureAwait(false);
        await KindsCommand.OfferMoreAsync(call, page.Next).ConfigureAwait(false);
    }

    private async Task CountAsync(ClientCall call, StateApi api, CancellationToken cancellationToken)
    {
        var (found, text) = await api.AwaitAsync<CountAnswer>("Counting", $"count?{ConditionsOf(call)}", cancellationToken)
            .ConfigureAwait(false);
        await call.PrintAsync(found.Count, text, (output, count) => output.WriteLine(count)).ConfigureAwait(false);
    }

    private async Task CheckAsync(ClientCall call, StateApi api, CancellationToken cancellationToken)
    {
        var route = FirstGiven(call.Parsed.CommandResult, limit) is null ? "check" : $"check?{call.QueryOf(limit)}";
        var (check, text) = await api.AwaitAsync<IndexCheckAnswer>("Comparing", route, cancellationToken).ConfigureAwait(false);
        await call.PrintAsync(check, text, StatesText.Write).ConfigureAwait(false);
        if (check.Problems.Count > 0)
            throw new CommandFailedException($"the indexes differ from the states. {IndexCheckAnswer.Remedy}");
    }

    private string ConditionsOf(ClientCall call)
    {
        var given =
            from one in _bounds.Prepend(new("index", _by))
            let value = call.Parsed.GetValue(one.Value)
            where value is not null
            select $"{one.Key}={Uri.EscapeDataString(value)}";
        var choices = (call.Parsed.GetValue(_in) ?? []).Select(value => $"in={Uri.EscapeDataString(value)}");
        return string.Join('&', given.Concat(choices).Concat(ValuesOf(call.Parsed.Tokens)).Append(call.QueryOf(prefix)));
    }

    /// <summary>Only the tokens have the order between <c>--is</c> and <c>--is-null</c>, which is that of a tuple.</summary>
    private IEnumerable<string> ValuesOf(IReadOnlyList<Token> tokens)
    {
        foreach (var (at, token) in tokens.Index().Where(one => one.Item.Type == TokenType.Option))
        {
            if (token.Value == _isNull.Name) yield return "isNull=true";
            if (token.Value != _is.Name) continue;
            yield return tokens.ElementAtOrDefault(at + 1) is { Type: TokenType.Argument } value
                ? $"is={Uri.EscapeDataString(value.Value)}"
                : throw new CommandFailedException("--is needs a value. Write '' for the empty text.", ExitCode.BadUsage);
        }
    }
}
