using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Remote.Security;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Host.Client;

/// <summary>Whom the commands trust, and which token they send: <c>RAFT_CERTS</c> and <c>RAFT_TOKEN</c>.</summary>
internal static class ClientCredentials
{
    /// <summary>
    /// Creates the client of a node. With <c>RAFT_CERTS</c> it trusts the nodes and gateways of the cluster at any address, and
    /// nobody else. It sends the root token of that folder only to them: any user can open a port on loopback.
    /// </summary>
    /// <exception cref="BadVariableException">A variable can't be used.</exception>
    public static HttpClient Connect(Uri node, Variables variables, TimeSpan? connectTimeout = null)
    {
        var handler = new SocketsHttpHandler { UseProxy = !node.IsLoopback };
        if (connectTimeout is { } timeout) handler.ConnectTimeout = timeout;
        var folder = FolderOf(variables);
        var isHttps = node.Scheme == Uri.UriSchemeHttps;
        if (isHttps && folder?.ReadAuthorities(variables.Cluster()) is { } authorities)
        {
            handler.SslOptions.CertificateChainPolicy = authorities.Policy();
            handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                certificate is X509Certificate2 shown && authorities.Verify(shown, Authorities.IntermediatesOf(chain)).ServesHttp
                    ? true
                    : throw new AuthenticationException("The certificate is not that of a node or a gateway.");
        }

        var token = variables["RAFT_TOKEN"] ?? (isHttps ? folder?.ReadRootToken() : null);
        if (token is not null && token.Any(c => c is <= ' ' or > '~'))
            throw new BadVariableException("RAFT_TOKEN is not a token. Use the line that raft token create printed.");
        if (token is not null && !isHttps && !node.IsLoopback && variables.Flag("RAFT_INSECURE") != true)
            throw new BadVariableException($"RAFT_TOKEN would travel to {node} without TLS. Use https://, or RAFT_INSECURE=1.");
        var http = new HttpClient(handler);
        if (token is not null) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return http;
    }

    /// <summary>Returns why no token was sent although the folder has one; otherwise null.</summary>
    public static string? TokenProblem(Variables variables) =>
        variables["RAFT_TOKEN"] is null ? FolderOf(variables)?.RootTokenProblem() : null;

    private static CertificateFolder? FolderOf(Variables variables) =>
        variables.Path("RAFT_CERTS") is { } path ? new CertificateFolder(path) : null;
}
