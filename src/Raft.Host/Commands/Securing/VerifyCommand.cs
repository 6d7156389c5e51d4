using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;
using Raft.Actors.Sql;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Host.Commands.Securing;

/// <summary><c>raft verify</c> and <c>raft receipt</c>: check what a cluster has signed, without the cluster.</summary>
internal static class VerifyCommand
{
    private const string MayBeOld = "An older copy would pass, too. Compare the last entry with that of the other nodes.";

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Strict)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
    };

    public static Command Create(Variables variables)
    {
        var path = new Argument<string>("PATH") { Description = "The data folder of a stopped node, a backup, or a receipt." };
        var certs = new FolderOption(
            "--certs", "A folder with the cluster's ca.pem, from a source that you trust. Overrides RAFT_CERTS.")
        {
            HelpName = "FOLDER",
            DefaultValueFactory = FolderOption.From(variables, "RAFT_CERTS", "certs"),
        };
        var signers = NumberOption.Create("--signers", "How many nodes must have signed a receipt.", standard: 2, min: 1, max: 9);
        Command command = new("verify", "Check a journal, a backup or a receipt by its signatures.") { path, certs, signers };
        return command.SetReportingAction(async (parsed, cancellationToken) =>
        {
            var trusted = new CertificateFolder(parsed.GetRequiredValue(certs)).ReadAuthorities(variables.Cluster());
            var keys = new CertificateKeys(trusted);
            var lines = await new Progress(parsed.InvocationConfiguration.Error).GetAsync("Verifying", () => VerifyAsync(
                parsed.GetRequiredValue(path), keys, parsed.GetValue(signers), variables, cancellationToken));
            if (keys.HasSeenRetired) lines = [.. lines, "A signature is from a retired CA. A stolen key could have made it."];
            foreach (var line in lines) Terminal.WriteLine(parsed.InvocationConfiguration.Output, Readable.Printable(line));
            return ExitCode.Done;
        });
    }

    public static Command CreateReceipt()
    {
        var index = new Argument<long>("INDEX") { Description = "The index that the write printed." };
        var command = new ClientCommand("receipt", "Print a receipt that a write is committed, for raft verify.", "it") { index };
        return command.WithGroupOption().Does(async (call, cancellationToken) => await call.Out.WriteLineAsync(
            await call.Api.SendAsync(HttpMethod.Get, $"/api/receipts/{call.Parsed.GetValue(index)}", cancellationToken),
            CancellationToken.None));
    }

    private static async Task<string[]> VerifyAsync(
        string path, CertificateKeys keys, int signers, Variables variables, CancellationToken cancellationToken)
    {
        try
        {
            if (Directory.Exists(path)) return await VerifyJournalAsync(path, keys, variables, cancellationToken);
            await using var file = File.OpenRead(path);
            if (BackupFormat.IsOfService(file))
            {
                var groups = await RaftServiceBackup.ReadAsync(file, only: null, keys, cancellationToken);
                return ["The backup matches its signatures.", .. groups.Select(g => DescribeWithGroup(g.Header.Signature!.Head))];
            }

            if (ReceiptIn(file) is { } receipt) return VerifyReceipt(receipt, keys, signers);
            var (header, _) = await RaftBackup.ReadAsync(file, keys, cancellationToken);
            return ["The backup matches its signatures.", Describe(header.Signature!.Head)];
        }
        catch (JsonException)
        {
            throw new CommandFailedException($"{path} is not a receipt. Save what raft receipt prints, unchanged.");
        }
        catch (Exception e) when (
            e is InvalidDataException or NotSupportedException or RaftConfigurationException or UnusableJournalException
            || CertificateFolder.IsProblem(e))
        {
            throw new CommandFailedException($"{path}: {e.Message}");
        }
    }

    /// <summary>Returns null if the file is not JSON. Windows PowerShell saves what a command prints as UTF-16.</summary>
    private static Receipt? ReceiptIn(FileStream file)
    {
        using var text = new StreamReader(file, leaveOpen: true);
        var receipt = text.Peek() == '{' ? JsonSerializer.Deserialize<Receipt>(text.ReadToEnd(), Strict) : null;
        file.Position = 0;
        return receipt;
    }

    private static async Task<string[]> VerifyJournalAsync(
        string path, CertificateKeys keys, Variables variables, CancellationToken cancellation)
    {
        await using var folder = new OfflineFolder(path, variables, DataFolder.IsOfService(path));
        var groups = await folder.ReadAsync(keys, cancellation);
        if (groups.FirstOrDefault(group => group.Status is null) is { } failed)
            throw new CommandFailedException($"group {failed.Name}: {failed.Problem}.");
        string[] signed = [.. groups.SelectMany(group => group.Status!.Verified is { Count: > 0 } heads
            ? heads.Select(head => folder.IsOfService ? DescribeWithGroup(head) : Describe(head))
            : throw new CommandFailedException($"the log of group {group.Name} is empty, so nothing in it is signed."))];
        var what = folder.IsOfService ? $"journals of {folder.Node} match their" : $"journal of {folder.Node} matches its";
        return [$"The {what} signatures.", .. signed, MayBeOld];
    }

    private static string[] VerifyReceipt(Receipt receipt, CertificateKeys keys, int needed)
    {
        var entry = receipt.Verify(keys);
        var signers = string.Join(", ", receipt.Signatures.Select(signature => signature.NodeId).Order(StringComparer.Ordinal));
        if (receipt.Signatures.Count < needed)
            throw new CommandFailedException($"only {signers} signed the receipt, and --signers asks for {needed} nodes.");
        return
        [
            $"{signers} signed that entry {entry.Index} of cluster {receipt.ClusterId} is committed:",
            $"  {(entry.Kind == EntryKind.Command ? KeyValueDescription.Of(entry.Command) : "no command")}",
            .. entry.Kind == EntryKind.Command && KeyValueDescription.ValueOf(entry.Command) is { } value
                ? [$"  SHA-256 of the value: {Convert.ToHexStringLower(SHA256.HashData(value.Span))}"]
                : Array.Empty<string>(),
        ];
    }

    private static string DescribeWithGroup(Head head) => $"  {head.Group}: {Describe(head).TrimStart()}";

    private static string Describe(Head head) =>
        $"  {head.Signer} of cluster {head.Cluster} signed the {(head.Claim == Claim.Snapshot ? "snapshot" : "log")} up to entry "
        + $"{head.Last.Index}, hash {head.Last.Hash}";
}
