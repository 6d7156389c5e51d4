using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;

namespace Raft.Actors.Hosting;

/// <summary>Outside Development, a folder with a service's data must not depend on where the process is started.</summary>
internal static class LastingFolder
{
    /// <summary>Checks a folder that a method of the builder was given. A tool without a host has no environment.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="option">What the user calls the folder.</param>
    /// <param name="folder">The path as it was given.</param>
    /// <exception cref="RaftConfigurationException">It is relative.</exception>
    public static void Require(ActorSystem system, string option, string folder)
    {
        if (!Path.IsPathFullyQualified(folder)
            && ServiceRuntime.ServicesOf(system).GetService<IHostEnvironment>()?.IsDevelopment() == false)
            throw Refusal(option, Path.GetFullPath(folder), "use ");
    }

    /// <param name="option">What the user calls the folder.</param>
    /// <param name="folder">Where the process would look now.</param>
    /// <param name="verb">What comes before the folder in the remedy.</param>
    public static RaftConfigurationException Refusal(string option, string folder, string verb) => new(
        $"Outside Development, {option} must be an absolute path, or a process that starts elsewhere would begin empty. "
        + Remedy(folder, verb));

    /// <summary>No full stop ends it, so that the path can be copied.</summary>
    public static string Remedy(string folder, string verb) => Directory.Exists(folder)
        ? $"To keep the present folder, which in a container must be on a volume, {verb}{folder}"
        : "If it has run before, name the folder that it used then. For a new one, which in a container must be on a volume, "
            + $"{verb}{folder}";
}
