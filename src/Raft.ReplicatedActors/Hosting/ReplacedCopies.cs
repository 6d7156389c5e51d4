using System.Buffers;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>
/// Keeps the copies of actors that a node loses to the leader's in an upgrade, as lines of JSON in a file beside its journal.
/// </summary>
internal static class ReplacedCopies
{
    private const int BufferBytes = 64 << 10;

    /// <summary>Returns when the copies are on the disk, because the next snapshot deletes them from the journal.</summary>
    public static void Keep(RaftSettings settings, IReadOnlyList<(string Key, ActorRecord Record)> copies, ILogger log)
    {
        var why = "The journal has no folder, and raft.apply-marker-folder is empty.";
        try
        {
            if (settings.ApplyMarkerFolder.Length > 0)
            {
                var path = Path.Combine(settings.ApplyMarkerFolder, $"{settings.Group}.{settings.NodeId}.replaced.jsonl");
                Append(path, copies);
                ActorLog.Replaced(log, copies[0].Key, copies.Count - 1, path);
                return;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            why = e.Message;
        }

        foreach (var (key, record) in copies) ActorLog.ReplacedAndLost(log, key, record.Hash(), why);
    }

    /// <summary>Writes through, because .NET hides the failure of a separate sync.</summary>
    private static void Append(string path, IReadOnlyList<(string Key, ActorRecord Record)> copies)
    {
        if (!File.Exists(path)) PrivateFiles.Create(path).Dispose();
        using var file = new FileStream(
            path, FileMode.Append, FileAccess.Write, FileShare.Read, BufferBytes, FileOptions.WriteThrough);
        var line = new ArrayBufferWriter<byte>();
        foreach (var (key, record) in copies)
        {
            line.ResetWrittenCount();
            Write(line, key, record);
            file.Write(line.WrittenSpan);
        }
    }

    /// <summary>A line begins with its break, so that one which a crash has cut off spoils no other.</summary>
    private static void Write(ArrayBufferWriter<byte> line, string key, ActorRecord record)
    {
        line.Write("\n"u8);
        using var json = new Utf8JsonWriter(line);
        json.WriteStartObject();
        json.WriteString("actor", key);
        json.WriteBase64String("state", record.State.Span);
        json.WriteStartArray("reminders");
        foreach (var reminder in record.Reminders ?? []) json.WriteStringValue(reminder.Name);
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
