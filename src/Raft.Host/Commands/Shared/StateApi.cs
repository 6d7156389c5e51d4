using System.CommandLine;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Shared;

/// <summary>The routes that search, check, export and import the states of a kind. They can take longer than others.</summary>
internal sealed class StateApi(ClientCall call, string kind)
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan WholeTimeout = TimeSpan.FromHours(6);

    /// <summary>Creates the argument that names the kind.</summary>
    public static Argument<string> Kind() => new Argument<string>("KIND") { Description = "The kind of actors, such as Order." }
        .Refusing(text => text.Length == 0 ? "KIND is empty. raft kinds lists the kinds." : null);

    /// <summary>Gets a page.</summary>
    /// <returns>The parsed response and its text.</returns>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public Task<(T Answer, string Text)> GetAsync<T>(string route, CancellationToken cancellationToken) =>
        SendAsync<T>(route, content: null, PageTimeout, cancellationToken);

    /// <summary>Gets an answer for which the service may read the whole kind, and says meanwhile what it is doing.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public Task<(T Answer, string Text)> AwaitAsync<T>(string what, string route, CancellationToken cancellationToken) =>
        new Progress(call.Error).GetAsync(what, () => SendAsync<T>(route, content: null, WholeTimeout, cancellationToken));

    /// <exception cref="CommandFailedException">The request failed.</exception>
    public async Task<T> PostAsync<T>(string route, HttpContent content, CancellationToken cancellationToken) =>
        (await SendAsync<T>(route, content, PageTimeout, cancellationToken).ConfigureAwait(false)).Answer;

    private async Task<(T Answer, string Text)> SendAsync<T>(
        string route, HttpContent? content, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var path = $"/api/kinds/{Uri.EscapeDataString(kind)}/{route}";
        using var request = new HttpRequestMessage(content is null ? HttpMethod.Get : HttpMethod.Post, path);
        request.Content = content;
        try
        {
            using var answer = await call.Api.SendAsync(request, cancellationToken, timeout).ConfigureAwait(false);
            var text = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            return (call.Api.Parse<T>(text), text);
        }
        catch (CommandFailedException e) when (e.IsUnknownPath)
        {
            const string Needs = "needs the dashboard of a service with replicated actors";
            throw new CommandFailedException(
                content is null ? $"this {Needs}, such as --node http://localhost:5101/raft." : $"{e.Message} It also {Needs}.");
        }
    }
}
