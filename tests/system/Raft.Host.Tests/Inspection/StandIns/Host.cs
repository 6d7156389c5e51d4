using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Petabridge.Cmd.Host;

/// <summary>Stands in for the server. It listens nowhere: a test sends its commands to the palette's actor.</summary>
internal sealed class PetabridgeCmd
{
    private static readonly ConditionalWeakTable<ActorSystem, PetabridgeCmd> All = [];

    public List<CommandPaletteHandler> Palettes { get; } = [];

    public bool IsStarted { get; private set; }

    public static PetabridgeCmd Get(ActorSystem system) => All.GetOrCreateValue(system);

    public void RegisterCommandPalette(CommandPaletteHandler handler) => Palettes.Add(handler);

    public void Start() => IsStarted = true;
}

internal abstract class CommandPaletteHandler(CommandPalette palette)
{
    public CommandPalette Commands => palette;

    public abstract Props HandlerProps { get; }
}

internal abstract class CommandHandlerActor(CommandPalette palette) : ReceiveActor
{
    protected void Process(string name, Action<Command, CommandArgumentCollection> handle) => Receive<Command>(
        command => command.Name == name,
        command => handle(command, new CommandArgumentCollection(palette.Commands.Single(c => c.Name == name), command)));
}
