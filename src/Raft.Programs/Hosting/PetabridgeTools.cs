using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Raft.Programs.Configuration;

namespace Raft.Programs.Hosting;

/// <summary>
/// Petabridge.Cmd, with which <c>pbm</c> inspects a running ActorSystem. It is closed source and not in every package mirror, so
/// only builds with <c>-p:WithPbm=true</c> have it.
/// </summary>
internal static partial class PetabridgeTools
{
    private const string PortVariable = "RAFT_PBM_PORT";

    /// <summary>The package's own default is all interfaces, and would win over a fallback that is added at run time.</summary>
    private static readonly Config Loopback = "petabridge.cmd { host = \"127.0.0.1\", port = 9110 }";

    /// <summary>Adds the port of the variable, which enables the listener, and loopback unless the files name a host.</summary>
    /// <exception cref="BadVariableException">The variable is no port, or the build has no Petabridge.Cmd.</exception>
    public static Config Configure(Config files, Variables variables)
    {
        var withHost = files.WithFallback(Loopback);
        if (variables.Parse(PortVariable, Port) is not { } port) return withHost;
        var isBuiltIn = false;
        NoteBuiltIn(ref isBuiltIn);
        return isBuiltIn
            ? ConfigurationFactory.ParseString($"petabridge.cmd {{ enabled = on, port = {port} }}").WithFallback(withHost)
            : throw new BadVariableException(
                $"{PortVariable} is set, but this build has no Petabridge.Cmd. Unset it, or build with -p:WithPbm=true.");
    }

    /// <summary>Starts Petabridge.Cmd if the build has it and the HOCON enables it: its listener knows no tokens.</summary>
    public static void Start(ActorSystem system)
    {
        if (system.Settings.Config.GetBoolean("petabridge.cmd.enabled")) StartPbm(system);
    }

    private static int? Port(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw new FormatException($"'{text}' is not a port from 1 to 65535.");

    static partial void NoteBuiltIn(ref bool isBuiltIn);

    static partial void StartPbm(ActorSystem system);
}
