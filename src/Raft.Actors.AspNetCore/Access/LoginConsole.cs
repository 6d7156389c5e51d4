using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Shows a login link to the person who has started a process. Whoever reads it can become an administrator, so it never goes
/// through a logger, whose sinks send it elsewhere.
/// </summary>
internal static class LoginConsole
{
    private static readonly string[] ContainerVariables = ["DOTNET_RUNNING_IN_CONTAINER", "KUBERNETES_SERVICE_HOST", "container"];
    private static readonly string[] ContainerFiles = ["/.dockerenv", "/run/.containerenv"];

    /// <summary>Whether only a person sees standard output. The output of a container is collected even with a tty.</summary>
    public static bool IsTerminal => !Console.IsOutputRedirected && !ContainerFiles.Any(File.Exists)
        && ContainerVariables.All(name => Environment.GetEnvironmentVariable(name) is null);

    /// <summary>Returns the line that offers a new link.</summary>
    public static string LineOf(Logins logins, string dashboard, string token) =>
        $"Log in to the dashboard within {Logins.LinkLife.TotalMinutes} minutes: {logins.CreateLink(dashboard, token).Url}";

    /// <summary>Prints a link when a service has started, in Development or on a terminal.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="access">The metadata of the API's endpoints.</param>
    /// <param name="token">The token that the link stands for.</param>
    public static void PrintAtStart(IServiceProvider services, OperatorAccess access, string token)
    {
        if (!services.GetRequiredService<IHostEnvironment>().IsDevelopment() && !IsTerminal) return;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            if (OriginOf(services) is not { } origin) return;
            Console.WriteLine(LineOf(access.Logins, origin + PathOf(services, access), token));
        });
    }

    /// <summary>Null if the server has no URL, as that of a test has none.</summary>
    private static string? OriginOf(IServiceProvider services) =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() is { } address
        && Uri.TryCreate(address, UriKind.Absolute, out var url)
            ? $"{url.Scheme}://{(url.Host is "0.0.0.0" or "[::]" ? "localhost" : url.Host)}:{url.Port}"
            : null;

    /// <summary>Only the finished routes have the prefixes of the route groups around them.</summary>
    private static string PathOf(IServiceProvider services, OperatorAccess access) => LoginRoutes.DashboardAbove(
        "/" + services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .First(route => route.Metadata.Contains(access)).RoutePattern.RawText!.TrimStart('/'));
}
