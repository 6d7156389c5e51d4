using Azure;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using Raft.Actors.Archives;
using Raft.Actors.Configuration;

namespace Raft.Actors.AzureBlobs;

/// <summary>Sets up a store from the variables of the Azure CLI. <see cref="BackupStores"/> calls it by name.</summary>
internal static class AzureEnvironment
{
    private const string Connection = "AZURE_STORAGE_CONNECTION_STRING";
    private const string Account = "AZURE_STORAGE_ACCOUNT";
    private const string Endpoint = "AZURE_STORAGE_SERVICE_ENDPOINT";
    private const string Key = "AZURE_STORAGE_KEY";
    private const string Token = "AZURE_STORAGE_SAS_TOKEN";

    /// <exception cref="RaftConfigurationException">A variable is missing or wrong.</exception>
    public static IBackupStore Open(string container, string prefix) => new AzureBlobBackupStore(Connect(container), prefix);

    private static BlobContainerClient Connect(string container)
    {
        // Emulators lag behind the SDK's newest version. More retries would hide the reason of a failure behind a timeout.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_11_04) { Retry = { MaxRetries = 2 } };
        if (Variable(Connection) is { } connection)
            return Parse(Connection, () => new BlobContainerClient(connection, container, options));

        var account = Variable(Account) ?? throw new RaftConfigurationException($"azblob:// needs {Connection} or {Account}.");
        if (account.Length is < 3 or > 24 || !account.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c)))
            throw new RaftConfigurationException($"{Account} must be a name of 3 to 24 lower-case letters and digits.");
        var endpoint = Variable(Endpoint)?.TrimEnd('/') ?? $"https://{account}.blob.core.windows.net";
        if (!Uri.TryCreate($"{endpoint}/{container}", UriKind.Absolute, out var uri)
            || uri is not { Scheme: "https" or "http", Query: "", Fragment: "", UserInfo: "" })
            throw new RaftConfigurationException($"{Endpoint} must be an address such as https://ACCOUNT.blob.core.windows.net.");
        if (Variable(Key) is { } key)
            return new BlobContainerClient(uri, Parse(Key, () => new StorageSharedKeyCredential(account, key)), options);
        return Variable(Token) is { } token
            ? new BlobContainerClient(uri, Parse(Token, () => new AzureSasCredential(token)), options)
            : new BlobContainerClient(uri, Parse("A variable of the identity", () => new DefaultAzureCredential()), options);
    }

    /// <summary>Drops the SDK's message, which may quote a secret.</summary>
    private static T Parse<T>(string variable, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            throw new RaftConfigurationException($"{variable} does not have the form that Azure expects.");
        }
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } set ? set : null;
}
