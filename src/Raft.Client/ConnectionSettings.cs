using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Client;

/// <summary>A parsed connection string. No message quotes a value, because a misplaced token could be part of it.</summary>
internal sealed class ConnectionSettings
{
    private const string DefaultSeconds = "10";
    private const int MaxSeconds = 3600;

    private static readonly string[] Keys = ["Endpoints", "Token", "CaFile", "Timeout", "ApiPrefix"];

    private readonly string? _caFile;

    /// <exception cref="ArgumentException">The text is invalid.</exception>
    public ConnectionSettings(string connectionString)
    {
        var parts = PartsOf(connectionString);
        string? Part(string key) => parts.TryGetValue(key, out var value) ? (string)value : null;
        if (parts.Keys.Cast<string>().Except(Keys, StringComparer.OrdinalIgnoreCase).Any())
            throw Invalid($"has an unknown key. Use only {string.Join(", ", Keys)}.");

        Apis = [.. (Part("Endpoints") ?? "").Split(',').Select(endpoint => ApiOf(endpoint, Part("ApiPrefix") ?? "/api"))];
        (Token, _caFile) = (Part("Token"), Part("CaFile"));
        if (Token is not null && Apis.Any(api => api.Scheme == Uri.UriSchemeHttp && !api.IsLoopback))
            throw Invalid("would send its Token without TLS. Use https:// in Endpoints.");
        Timeout = int.TryParse(Part("Timeout") ?? DefaultSeconds, CultureInfo.InvariantCulture, out var seconds)
            && seconds is >= 1 and <= MaxSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw Invalid($"has an invalid Timeout. Use a number of seconds from 1 to {MaxSeconds}.");
    }

    /// <summary>Creates the settings of a caller that makes the connections, and sends its own token.</summary>
    public ConnectionSettings(IEnumerable<Uri> nodes, string prefix, TimeSpan timeout) =>
        (Apis, Timeout) = ([.. nodes.Select(node => ApiOf(node.AbsoluteUri, prefix))], timeout);

    /// <summary>The base address of the API at each node, with a slash at the end.</summary>
    public IReadOnlyList<Uri> Apis { get; }

    public string? Token { get; }

    /// <summary>The time for a request with all its attempts.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>Creates a handler that renews its connections, so that it follows a name to a new address.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseProxy = !Apis.All(api => api.IsLoopback),
        PooledConnectionLifetime = TimeSpan.FromMinutes(1),
        SslOptions = { CertificateChainPolicy = _caFile is null ? null : TrustOnly(_caFile) },
    };

    private static DbConnectionStringBuilder PartsOf(string connectionString)
    {
        try
        {
            return new DbConnectionStringBuilder { ConnectionString = connectionString };
        }
        catch (ArgumentException)
        {
            throw Invalid("must consist of KEY=VALUE pairs, such as Endpoints=http://localhost:8080;Timeout=10.");
        }
    }

    private static X509ChainPolicy TrustOnly(string file)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        if (File.Exists(file)) policy.CustomTrustStore.ImportFromPemFile(file);
        return policy.CustomTrustStore.Count > 0 ? policy : throw Invalid("names no certificate in CaFile. Name ca.pem there.");
    }

    private static Uri ApiOf(string endpoint, string prefix) =>
        Uri.TryCreate(endpoint.Trim(), UriKind.Absolute, out var node) && node.Scheme is "http" or "https"
            ? new Uri(node, $"{node.AbsolutePath.TrimEnd('/')}/{prefix.Trim('/')}/")
            : throw Invalid("needs the URLs of the nodes, such as Endpoints=http://localhost:8080,http://localhost:8081.");

    private static ArgumentException Invalid(string problem) => new($"The connection string {problem}");
}
