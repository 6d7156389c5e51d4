using System.Net;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Api;
using Raft.Programs.Configuration;

namespace Raft.Host.Client;

/// <summary>Gives the commands that outlast nodes a client that fails over, with their credentials and exit codes.</summary>
internal static class StoreConnection
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Runs an action with a client of some nodes.</summary>
    /// <param name="nodes">The URLs of their dashboards.</param>
    /// <param name="action">Returns the exit code.</param>
    /// <param name="variables">The certificates and the token; null for those of the environment.</param>
    /// <exception cref="CommandFailedException">A request failed.</exception>
    public static async Task<int> UseAsync(
        IReadOnlyList<Uri> nodes, Func<RaftKeyValueClient, Task<int>> action, Variables? variables = null)
    {
        variables ??= new Variables(Environment.GetEnvironmentVariable);
        var settings = new ConnectionSettings(nodes, ApiEnvironment.Prefix(variables), Timeout);
        using var credentials = new Credentials(nodes, variables);
        using var store = new RaftKeyValueClient(settings, credentials, TimeProvider.System);
        try
        {
            return await action(store).ConfigureAwait(false);
        }
        catch (RaftRequestException e)
        {
            throw Explain(e, variables);
        }
        catch (LockLostException e)
        {
            throw new CommandFailedException(e.Message, ExitCode.LockLost);
        }
    }

    /// <summary>A lease that was granted nevertheless expires, so no outcome is unknown.</summary>
    private static CommandFailedException Explain(RaftRequestException e, Variables variables) => e.StatusCode switch
    {
        null => new(
            $"no node responds. {e.Reason.TrimEnd('.')}. Start one with 'raft dev', or use --node URL. If nodes run, "
            + "raft doctor shows whether they have a leader.",
            ExitCode.NotReachable),
        HttpStatusCode.Unauthorized => new(ClientCredentials.Refusal(e.Reason, variables)),
        HttpStatusCode.OK => new(e.Reason),
        _ => new(e.Reason, e.IsTransient ? ExitCode.NotNow : ExitCode.Failed),
    };

    /// <summary>A lock can outlive a CA or a root token, so a node that refuses them makes the client read them again.</summary>
    private sealed class Credentials(IReadOnlyList<Uri> nodes, Variables variables) : HttpMessageHandler
    {
        private readonly HttpClient[] _clients = [.. nodes.Select(node => ClientCredentials.Connect(node, variables))];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var origin = request.RequestUri!.GetLeftPart(UriPartial.Authority);
            var node = nodes.Index().First(known => known.Item.GetLeftPart(UriPartial.Authority) == origin).Index;
            try
            {
                var answer = await SendCopyAsync(node, request, cancellationToken).ConfigureAwait(false);
                if (answer.StatusCode != HttpStatusCode.Unauthorized) return answer;
                answer.Dispose();
            }
            catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
            {
                // The second attempt reports it.
            }

            // The former client may still serve a wait. Its connections close when they are idle.
            Volatile.Write(ref _clients[node], ClientCredentials.Connect(nodes[node], variables));
            return await SendCopyAsync(node, request, cancellationToken).ConfigureAwait(false);
        }

        protected override void Dispose(bool disposing)
        {
            foreach (var client in disposing ? _clients : []) client.Dispose();
            base.Dispose(disposing);
        }

        private Task<HttpResponseMessage> SendCopyAsync(
            int node, HttpRequestMessage request, CancellationToken cancellationToken) =>
            Volatile.Read(ref _clients[node]).SendAsync(NodeApi.CopyOf(request, request.RequestUri!), cancellationToken);
    }
}
