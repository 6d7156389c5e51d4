using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Remote.Security;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Host.Client;

/// <summary>Whom the commands trust, and which token they send.</summary>
internal static class ClientCredentials
{
    private const string FileVariable = "RAFT_TOKEN_FILE";
    private const int MaxFileLength = 2048;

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

        var token = variables["RAFT_TOKEN"] ?? ReadTokenFile(variables) ?? (isHttps ? folder?.ReadRootToken() : null);
        if (token is not null && !FitsHeader(token))
            throw new BadVariableException("RAFT_TOKEN is not a token. Use the line that raft token create printed.");
        if (token is not null && !isHttps && !node.IsLoopback && variables.Flag("RAFT_INSECURE") != true)
            throw new BadVariableException($"The token would travel to {node} without TLS. Use https://, or RAFT_INSECURE=1.");
        var http = new HttpClient(handler);
        if (token is not null) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return http;
    }

    /// <summary>Explains the status 401.</summary>
    /// <param name="reason">The server's sentence.</param>
    /// <param name="variables">The variables of the command.</param>
    public static string Refusal(string? reason, Variables variables) =>
        variables["RAFT_TOKEN"] is not null ? $"{reason} This command sent the token in RAFT_TOKEN.".TrimStart()
        : variables.Path(FileVariable) is { } file ? $"{reason} This command sent the token in {file}.".TrimStart()
        : FolderOf(variables) is { } folder && RootTokenFile.Problem(folder.RootToken) is { } ignored ? ignored
        : $"the server needs its token. Set {FileVariable} to the file that the server logs when it starts (root-token of a "
            + "node, operator/token in the data folder of a service), or set RAFT_TOKEN.";

    private static bool FitsHeader(string token) => token.All(c => c is > ' ' and <= '~');

    private static string? ReadTokenFile(Variables variables)
    {
        if (variables.Path(FileVariable) is not { } file) return null;
        try
        {
            using var reader = new StreamReader(file);
            var text = new char[MaxFileLength];
            var length = reader.ReadBlock(text);
            return length < MaxFileLength && new string(text, 0, length).Trim() is { Length: > 0 } token && FitsHeader(token)
                ? token
                : throw new BadVariableException($"{FileVariable} is {file}, which must contain one token and nothing else.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BadVariableException($"{FileVariable} can't be read: {e.Message}", e);
        }
    }

    private static CertificateFolder? FolderOf(Variables variables) =>
        variables.Path("RAFT_CERTS") is { } path ? new CertificateFolder(path) : null;
}
