using System.Security.Cryptography;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Configuration;
using Raft.Actors.Doctor;
using Raft.Actors.Storage;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Web;

/// <summary>Gives the API the token of the settings, or one that the service has created; or says that it has none.</summary>
internal static class OperatorToken
{
    private const int Digits = 64;
    private const string Lacking = "The API of this service has no token, so a proxy on this machine may expose all its data.";
    private const string Remedy = "Set Raft:Api:CreateToken to true, or set Raft:Api:Token.";

    /// <exception cref="RaftConfigurationException">The token can't be stored or read.</exception>
    public static void ApplyTo(RaftEndpointOptions options, ServiceSettings settings, IServiceProvider services)
    {
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category);
        var file = Path.Combine(settings.Data, "operator", "token");
        options.Token = settings.Api.CreatesToken ? ReadOrCreate(file) : settings.Api.Token;
        options.LoopbackOnly = options.Token is null;
        if (options.LoopbackOnly && !services.GetRequiredService<IHostEnvironment>().IsDevelopment())
        {
            log.Doubtful($"{Lacking} {Remedy}");
            options.Findings = [new Finding(Severity.Warning, "token", null, Lacking, Remedy)];
        }

        if (!settings.Api.CreatesToken) return;
        var logins = options.Logins = new ServiceLogins(options.Token!);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            var link = logins.CreateLink($"{AddressOf(services)}{settings.Api.Path}/");
            log.LoginLink(link, file);
        });
    }

    /// <summary>Processes that share the folder may start at once, and must all end with the same token.</summary>
    private static string ReadOrCreate(string file)
    {
        try
        {
            PrivateFolder.Mark(Directory.CreateDirectory(Path.GetDirectoryName(file)!).FullName);
            if (!File.Exists(file)) Create(file);
            return File.ReadAllText(file).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException($"Raft:Api:CreateToken can't keep its token in {file}: {e.Message}", e);
        }
    }

    private static void Create(string file)
    {
        var next = $"{file}.{Guid.NewGuid():N}";
        using (var writer = new StreamWriter(PrivateFiles.Create(next)))
            writer.WriteLine(RandomNumberGenerator.GetHexString(Digits, true));
        try
        {
            FileSync.Move(next, file, overwrite: false);
        }
        catch (IOException) when (File.Exists(file))
        {
            File.Delete(next);
        }
    }

    private static string AddressOf(IServiceProvider services) =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() is { } address
        && Uri.TryCreate(address, UriKind.Absolute, out var url)
            ? $"{url.Scheme}://{(url.Host is "0.0.0.0" or "[::]" ? "localhost" : url.Host)}:{url.Port}"
            : "http://localhost";
}
