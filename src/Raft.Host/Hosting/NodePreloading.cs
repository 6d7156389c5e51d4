using Raft.Actors.Hosting;

namespace Raft.Host.Hosting;

/// <summary>What <c>raft node</c> loads while its ActorSystem starts.</summary>
internal static class NodePreloading
{
    public static void Begin(bool usesTls) =>
        Preloading.Begin([.. usesTls ? [Preloading.Authorities] : Array.Empty<Action>(), Preloading.Messages, Server]);

    /// <summary>Builds a server that never listens. The real one needs the node.</summary>
    private static void Server()
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ApplicationName = "raft", ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting().AddOpenApi().AddHealthChecks();
        using var app = builder.Build();
        app.MapGet("/{name}", (string name, HttpRequest request, CancellationToken stop) => Task.FromResult(Results.Ok()));
        _ = ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints).Count();
    }
}
