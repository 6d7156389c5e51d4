using System.CommandLine;
using System.CommandLine.Help;
using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Inspecting;
using Raft.Host.Commands.Operating;
using Raft.Host.Commands.Running;
using Raft.Host.Commands.Securing;
using Raft.Host.Commands.Testing;
using Raft.Host.Commands.Using;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;

namespace Raft.Host.Commands;

/// <summary>The command line of <c>raft</c> with all its commands.</summary>
internal static class RaftCommandLine
{
    /// <summary>Disables response files: <c>@alice</c> is a value, not a file with further arguments.</summary>
    private static readonly ParserConfiguration Literally = new() { ResponseFileTokenReplacer = null };

    /// <summary>Creates the command line of this process.</summary>
    public static RootCommand Create() => Create(KeyValueCommands.Create(), Environment.GetEnvironmentVariable);

    /// <summary>Creates the command line with a <c>kv</c> command that uses other streams.</summary>
    /// <param name="keyValue">The <c>kv</c> command.</param>
    /// <param name="environment">The variables of the commands that run a node or work on its files.</param>
    /// <param name="openInput">Opens the standard input of <c>import</c>; null for that of the process.</param>
    /// <param name="openOutput">Opens the standard output of <c>export</c>; null for that of the process.</param>
    internal static RootCommand Create(
        Command keyValue, Func<string, string?> environment, Func<Stream>? openInput = null, Func<Stream>? openOutput = null)
    {
        var topics = Topics(
            keyValue, environment, openInput ?? Console.OpenStandardInput, openOutput ?? Console.OpenStandardOutput);
        var root = new RootCommand("Raft consensus on Akka.NET: a replicated key-value store.");
        foreach (var (command, _) in topics.SelectMany(topic => topic.Commands)) root.Add(command);
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpOverview(topics);

        // Their Windows aliases could be keys and values.
        foreach (var name in (string[])["/h", "/?"]) help.Aliases.Remove(name);
        return root;
    }

    /// <summary>Parses a line as typed, without the name of the program.</summary>
    public static ParseResult Parse(RootCommand root, string line) => root.Parse(line, Literally);

    private static HelpTopic[] Topics(
        Command keyValue, Func<string, string?> environment, Func<Stream> openInput, Func<Stream> openOutput) =>
    [
        new(
            "Run",
            (DevCommand.Create(environment), "Run a cluster in one process; raft alone does the same"),
            (NodeCommand.Create(environment), "Run one node; raft node --help lists its variables"),
            (GatewayCommand.Create(environment), "Run the API and the dashboard in front of a cluster")),
        new(
            "Use",
            (keyValue, "Read, write, list and watch keys"),
            (LeaseCommands.Create(), "Grant, renew, revoke and list leases, with which keys end"),
            (LockCommand.CreateLock(), "Run a command while holding a lock"),
            (LockCommand.CreateElect(), "Campaign in an election, or follow its leader"),
            (LocksCommand.Create(), "Show who holds locks and who waits"),
            (CompletionCommand.Create(Create), "Print a completion script for a shell")),
        new(
            "Inspect",
            (StatusCommand.Create(), "Show the roles, terms and log positions of the nodes"),
            (WatchCommand.Create(), "Show the cluster live, in full screen"),
            (DoctorCommand.Create(), "Say what is wrong with the cluster, and what to do"),
            (LogCommand.Create(), "Show entries of a node's log"),
            (ActorsCommand.Create(), "Show the actor tree of a node"),
            (KindsCommand.Create(), "Show or search the replicated actors of a service")),
        new(
            "Operate",
            (MembersCommand.Create(), "List, add, promote, remove or replace members"),
            (GroupsCommand.Create(), "List, create or drop the Raft groups of a service"),
            (PlacementCommand.Create(), "Show which process holds and leads what, or the plan"),
            (DrainCommand.Create(), "Move all replicas off a process of a service"),
            (EffectsCommand.Create(), "List or drop the effects that a service can't deliver"),
            (MessagesCommand.Create(), "List, resend or discard the failed messages of actors"),
            (WorkflowsCommand.Create(), "List, show, resume, cancel or terminate workflows"),
            (ExportCommand.Create(openOutput), "Write the states of a kind of actors as JSON lines"),
            (ImportCommand.Create(openInput), "Give actors the states of JSON lines"),
            (TransferCommand.Create(), "Transfer leadership to another node"),
            (SnapshotCommand.Create(), "Take a snapshot of a node, and shorten its log"),
            (BackupCommand.Create(), "Write the state of a running cluster to a file"),
            (BackupsCommand.Create(new(environment)), "List the times that automatic backups can restore"),
            (RestoreCommand.Create(new(environment)), "Start a new cluster from a backup"),
            (RecoverCommand.Create(new(environment)), "Continue after a majority is gone for good; can lose writes")),
        new(
            "Secure",
            (CertCommand.Create(new(environment)), "Create the certificates of a cluster"),
            (AccessCommands.CreateToken(), "Create, list or revoke tokens, or print a login link"),
            (AccessCommands.CreateAudit(), "Show who did what, when and from where"),
            (VerifyCommand.CreateReceipt(), "Print a signed receipt that a write is committed"),
            (VerifyCommand.Create(new(environment)), "Check the signatures of a journal, a backup or a receipt")),
        new(
            "Test",
            (BenchCommand.Create(), "Measure writes or reads"),
            (SimulateCommand.Create(), "Simulate clusters with faults, and check every step")),
    ];

    /// <summary>Runs a command. If the command line is invalid, prints one line per error and does nothing else.</summary>
    /// <returns>The exit code, one of <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(
        RootCommand root,
        IReadOnlyList<string> args,
        InvocationConfiguration configuration,
        CancellationToken cancellationToken = default)
    {
        var parsed = root.Parse(args is ["help", ..] ? [.. args.Skip(1), "--help"] : args, Literally);
        var errors = UsageErrors.Of(parsed);
        if (errors.Count == 0) return await InvokeAsync(parsed, configuration, cancellationToken).ConfigureAwait(false);
        foreach (var line in errors)
            await configuration.Error.WriteLineAsync(Readable.Printable(line), CancellationToken.None).ConfigureAwait(false);
        return ExitCode.BadUsage;
    }

    /// <summary>If the command can't start or go on, prints one line that says why.</summary>
    private static async Task<int> InvokeAsync(
        ParseResult parsed, InvocationConfiguration configuration, CancellationToken cancellationToken)
    {
        // The one passes signals on to its command, which may take any time to end. The other has a limit of its own.
        if (parsed.CommandResult.Command is LockCommand or { Name: NodeCommand.Name })
            configuration.ProcessTerminationTimeout = null;
        try
        {
            return await parsed.InvokeAsync(configuration, cancellationToken).ConfigureAwait(false);
        }
        catch (StartupException e)
        {
            await configuration.Error.WriteLineAsync($"raft: {AsSet(e.Message)}", CancellationToken.None).ConfigureAwait(false);
            return e is BadVariableException or AddressException ? ExitCode.BadUsage : ExitCode.Failed;
        }
        catch (RaftConfigurationException e)
        {
            await configuration.Error.WriteLineAsync(
                $"raft: {AsSet(RaftKeys.NameVariables(e.Message))}", CancellationToken.None).ConfigureAwait(false);
            return ExitCode.BadUsage;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            await configuration.Error.WriteLineAsync(
                $"raft: {UnexpectedFailure.Describe(e)}", CancellationToken.None).ConfigureAwait(false);
            return ExitCode.Failed;
        }
    }

    private static string AsSet(string message) => ServiceVariables.NameIn(message, Environment.GetEnvironmentVariable);
}
