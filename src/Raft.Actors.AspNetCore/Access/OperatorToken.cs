using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Where an API of a service gets its token if its options have none. <c>UseRaft</c> registers one.</summary>
/// <param name="configured">The token of the service's settings; null if they have none.</param>
/// <param name="data">The folder in which one is created otherwise.</param>
/// <param name="setting">The name of the setting for a token.</param>
internal sealed partial class OperatorToken(string? configured, string data, string setting)
{
    /// <summary>Returns the token of an application.</summary>
    /// <exception cref="RaftConfigurationException">It can't be stored or read.</exception>
    public static string Of(IServiceProvider services)
    {
        var source = services.GetService<OperatorToken>() ?? new(
            configured: null,
            Path.GetFullPath("data", services.GetRequiredService<IHostEnvironment>().ContentRootPath),
            "RaftEndpointOptions.Token");
        return source.Get(services.GetRequiredService<ILoggerFactory>());
    }

    /// <summary>Returns whether a text is hard to guess, and fits into a header.</summary>
    public static bool IsUsable(string text) => text.Length is >= 24 and <= 1024 && text.All(c => c is > ' ' and <= '~');

    [LoggerMessage(LogLevel.Information, "The API needs the token in {File}. For raft, set RAFT_TOKEN_FILE to that path.")]
    private static partial void LogFile(ILogger log, string file);

    private string Get(ILoggerFactory logs)
    {
        if (configured is not null) return configured;
        var (file, ignore) = (Path.Combine(data, "operator", "token"), Path.Combine(data, "operator", ".gitignore"));
        try
        {
            TokenFile.CreateIfMissing(file);
            BestEffort.OnDisk(() => File.WriteAllText(ignore, "*\n"));
            var token = File.ReadAllText(file).Trim();
            if (!IsUsable(token)) throw new RaftConfigurationException($"{file} has no token. Delete it to get a new one.");
            var log = logs.CreateLogger("Raft");
            LogFile(log, file);
            return token;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException($"The API can't keep its token in {file}, so set {setting}. {e.Message}", e);
        }
    }
}
