using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Web;

/// <summary>The program that writes an OpenAPI document during the build. It starts the application to see its routes.</summary>
internal static class DocumentTool
{
    public static bool IsRunning => Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";

    /// <summary>
    /// Adds the services of a node, by which routes tell them from bodies, without starting it. An application that asks for one
    /// of them while it starts gets an empty node, and never its data or its cluster.
    /// </summary>
    public static void AddUnstarted(IServiceCollection services, Action add)
    {
        var own = services.ToHashSet();
        add();
        foreach (var start in services.Where(one => one.ServiceType == typeof(IHostedService) && !own.Contains(one)).ToArray())
            services.Remove(start);
        services.TryAddSingleton(_ =>
        {
            // The tool does not dispose of the host.
            var node = new TemporaryNode();
            AppDomain.CurrentDomain.ProcessExit += (_, _) => node.Dispose();
            return node;
        });
    }
}
