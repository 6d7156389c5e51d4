using System.Text.Json;
using Akka.Persistence.Sql;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Hosting;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>What a node loads while its host is built.</summary>
internal static class ServicePreloading
{
    public static void Begin(ServiceSettings settings)
    {
        if (settings.IsClient) return;
        Preloading.Begin(
            [Settings, .. settings.UsesTls ? [Preloading.Authorities] : Array.Empty<Action>(), Preloading.Messages, Route]);
    }

    private static void Settings()
    {
        _ = JsonSerializer.Serialize(new Sample("", 0));
        _ = SqlPersistence.DefaultConfiguration;
    }

    /// <summary>A whole server would confuse tools that wait for the application's host, such as WebApplicationFactory.</summary>
    private static void Route() => RequestDelegateFactory.Create(
        (string name, int by, HttpRequest request, CancellationToken stop) => Task.FromResult(Results.Ok(new Sample(name, by))));

    private sealed record Sample(string Name, int Number);
}
