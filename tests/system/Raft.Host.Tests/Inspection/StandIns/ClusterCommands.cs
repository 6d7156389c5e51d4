using Akka.Actor;
using Petabridge.Cmd.Host;

namespace Petabridge.Cmd.Cluster;

internal sealed class ClusterCommands() : CommandPaletteHandler(new CommandPalette("cluster", []))
{
    public static ClusterCommands Instance { get; } = new();

    public override Props HandlerProps => Props.Empty;
}
