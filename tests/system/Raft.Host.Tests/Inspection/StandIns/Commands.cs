// Stand-ins for the package Petabridge.Cmd, which is closed source and not in every mirror. They have the members that the
// adapter uses, in the shape that public programs call them. They prove nothing about the real package.
namespace Petabridge.Cmd;

internal sealed record CommandPalette(string ModuleName, IEnumerable<CommandDefinition> Commands);

internal sealed record CommandDefinition(string Name, string Description, IReadOnlyList<ArgumentBuilder> Arguments);

internal sealed class CommandDefinitionBuilder
{
    private CommandDefinition _command = new("", "", []);

    public CommandDefinitionBuilder WithName(string name) => With(_command with { Name = name });

    public CommandDefinitionBuilder WithDescription(string text) => With(_command with { Description = text });

    public CommandDefinitionBuilder WithArgument(Func<ArgumentBuilder, ArgumentBuilder> build) =>
        With(_command with { Arguments = [.. _command.Arguments, build(new ArgumentBuilder())] });

    public CommandDefinition Build() => _command;

    private CommandDefinitionBuilder With(CommandDefinition command)
    {
        _command = command;
        return this;
    }
}

internal sealed record ArgumentBuilder(string Name = "", string Switch = "", bool Mandatory = false, string Description = "")
{
    public ArgumentBuilder WithName(string name) => this with { Name = name };

    public ArgumentBuilder WithSwitch(string text) => this with { Switch = text };

    public ArgumentBuilder IsMandatory(bool isMandatory) => this with { Mandatory = isMandatory };

    public ArgumentBuilder WithDescription(string text) => this with { Description = text };
}

/// <summary>A command as it is typed: its name, then switches with their values.</summary>
internal sealed record Command(string Name, string[] Words);

internal sealed class CommandArgumentCollection(CommandDefinition definition, Command command)
{
    /// <summary>Null for a switch that was omitted.</summary>
    public IEnumerable<string>? ArgumentValues(string name) => command.Words.Chunk(2).ToLookup(pair => pair[0], pair => pair[1])
        .SingleOrDefault(given => given.Key == definition.Arguments.Single(argument => argument.Name == name).Switch);
}

internal record CommandResponse(string Msg, bool Final = true);

internal sealed record ErroredCommandResponse(string Msg) : CommandResponse(Msg);
