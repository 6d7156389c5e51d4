using System.CommandLine;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft restore</c>: starts a new cluster from a backup. Writes the data folder of its first node.</summary>
internal static class RestoreCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="variables">The variables of this process, which should be those of the node.</param>
    public static Command Create(Variables variables)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The file that raft backup wrote, or the address of automatic backups, whose key is RAFT_BACKUP_KEY.",
        };
        var data = new FolderOption("--data", "The data folder of the first node. It must be empty or missing.")
        {
            Required = true,
        };
        var members = NodeNamesOption.Create(
            "--members",
            "All members of the new cluster, such as n1,n2,n3. The first one gets the data folder; start the others with empty "
            + "folders.");
        members.Required = true;
        var trust = new Option<bool>("--trust") { Description = "With RAFT_SIGN_LOG: accept a backup with no valid signature." };
        var group = new Option<string>("--group") { Description = "For a backup of one group of a service: the group's name." };
        var at = AtOption();
        var history = HistoryOption();
        var span = NumberOption("--span", "After a wrong clock: which of a history's rows in raft backups is meant, from 1.");
        var drill = new Option<bool>("--drill") { Description = "Make a copy that never runs effects, reminders or backups." };
        var floor = new FloorOptions();
        var command = new Command(
            "restore",
            "Start a new cluster from a backup. Don't use it for a single node of a running cluster: raft members replace does "
            + "that.")
        {
            file, data, members, at, history, span, drill, trust, group, floor.Index, floor.Term,
        };
        return command.SetReportingAction(async (parsed, cancellationToken) =>
        {
            var request = new RestoreRequest(
                parsed.GetRequiredValue(data), parsed.GetRequiredValue(members), parsed.GetValue(trust), parsed.GetValue(group),
                floor.Of(parsed))
            {
                At = parsed.GetValue(at) is { } time ? RestoreTime.Parse(time) : null,
                History = parsed.GetValue(history),
                Span = parsed.GetValue(span),
                IsDrill = parsed.GetValue(drill),
            };
            var run = new RestoreRun(request, variables, parsed.InvocationConfiguration);
            await run.RunAsync(parsed.GetRequiredValue(file), cancellationToken);
            return ExitCode.Done;
        });
    }

    public static Option<int?> HistoryOption() =>
        NumberOption("--history", "For an address to which several services have written: the number that raft backups shows.");

    private static Option<string> AtOption() => new Option<string>("--at")
    {
        Description = "For an address: the time, such as \"2027-01-05 14:05\"; UTC unless it has an offset. Default: the newest.",
        HelpName = "TIME",
    }.Refusing(Checks.Parses(RestoreTime.Parse, "--at: "));

    private static Option<int?> NumberOption(string name, string description) => new Option<int?>(name)
    {
        Description = description,
        HelpName = "N",
    }.Refusing(text => int.TryParse(text, out var number) && number > 0 ? null : $"{name} must be a positive whole number.");
}

/// <summary>The arguments of <c>raft restore</c>.</summary>
/// <param name="Folder">The data folder of the first member.</param>
/// <param name="Members">All members.</param>
/// <param name="IsTrusted">Whether a node that signs its log takes the backup without a valid signature.</param>
/// <param name="Group">The group, if the backup is that of one group of a service; otherwise null.</param>
/// <param name="Floor">The new cluster begins above it.</param>
internal sealed record RestoreRequest(string Folder, NodeId[] Members, bool IsTrusted, string? Group, HistoryFloor Floor)
{
    /// <summary>The latest time whose writes are wanted from automatic backups; null for their newest point.</summary>
    public DateTimeOffset? At { get; init; }

    public int? History { get; init; }

    public int? Span { get; init; }

    public bool IsDrill { get; init; }
}
