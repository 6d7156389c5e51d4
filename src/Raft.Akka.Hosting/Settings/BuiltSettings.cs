using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;

namespace Raft.Hosting.Settings;

/// <summary>The settings as they are when the host is built. An application may add sources after <c>UseRaft</c>.</summary>
internal sealed class BuiltSettings
{
    /// <param name="services">The application's services.</param>
    /// <param name="early">What <c>UseRaft</c> has read, and has chosen its services by.</param>
    /// <param name="environment">The host's environment.</param>
    /// <exception cref="RaftConfigurationException">A setting is wrong, or has come too late.</exception>
    public BuiltSettings(IServiceProvider services, ServiceSettings early, IHostEnvironment environment)
    {
        var configuration = services.GetRequiredService<IConfiguration>();
        Value = services.GetService<TemporaryNode>() is { } temporary
            ? ServiceSettings.ReadAlone(configuration, temporary.Folder)
            : ServiceSettings.Read(configuration, environment.ContentRootPath).WithLastingFolders(environment);
        var late = Value.IsClient != early.IsClient ? "Contacts"
            : Value.Name != early.Name ? "Name"
            : Value.IssueTo is not null ? "IssueTo"
            : null;
        if (late is not null)
            throw new RaftConfigurationException($"Raft:{late} comes from a source that is added after UseRaft. Add it before.");
    }

    public ServiceSettings Value { get; }

    public static ServiceSettings Of(IServiceProvider services) => services.GetRequiredService<BuiltSettings>().Value;
}
