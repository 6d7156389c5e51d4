using System.Reflection;
using Aspire.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Raft.Aspire.Tests;

/// <summary>A folder for app hosts, which run with Aspire's real orchestrator and without its dashboard.</summary>
internal sealed class AppHost : IDisposable
{
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromMinutes(6));

    public static string RaftDll => PathOf("Raft");

    public static string CounterProject => PathOf("Counter");

    public string Folder { get; } = Directory.CreateTempSubdirectory("raft-aspire-").FullName;

    public CancellationToken Deadline => _deadline.Token;

    public IDistributedApplicationBuilder CreateBuilder(params string[] arguments)
    {
        var builder = DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions { Args = arguments, DisableDashboard = true, ProjectDirectory = Folder });
        builder.Configuration["DcpPublisher:CliPath"] = PathOf("Orchestrator") + (OperatingSystem.IsWindows() ? ".exe" : "");
        builder.Configuration["DcpPublisher:DashboardPath"] = "unused";
        builder.Configuration["DcpPublisher:WaitForResourceCleanup"] = "true";
        builder.Configuration["DcpPublisher:DependencyCheckTimeout"] = "180";

        // The other test projects run at the same time, and take ports from 20,000 on.
        builder.Configuration["DcpPublisher:ProxylessEndpointPortRangeStart"] = "18200";
        builder.Configuration["DcpPublisher:ProxylessEndpointPortRangeEnd"] = "18279";
        builder.Configuration["Aspire:Store:Path"] = Folder;
        builder.Services.AddLogging(logging => logging
            .SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None));
        return builder;
    }

    public void Dispose()
    {
        _deadline.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static string PathOf(string name) => Path.GetFullPath(
        typeof(AppHost).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == name).Value!);
}
