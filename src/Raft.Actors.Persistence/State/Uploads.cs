using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;

namespace Raft.Actors.Persistence.State;

/// <summary>Bytes that arrive in parts. They are pending until an operation takes them, and expire if none does.</summary>
internal sealed class Uploads(Table parts)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    /// <summary>The log time of the newest part of each pending upload.</summary>
    public SortedDictionary<string, TimeSpan> Pending { get; } = new(StringComparer.Ordinal);

    public Outcome Add(Part part, TimeSpan now)
    {
        var isTaken = !Pending.ContainsKey(part.Upload) && parts.HighestOf(part.Upload) > 0;
        if (isTaken || part.Number < 1 || parts.Find(part.Upload, part.Number) is not null) return Outcome.Invalid;
        parts.Add(part.Upload, part.Number, part.Data);
        Pending[part.Upload] = now;
        return Outcome.Done;
    }

    /// <summary>Parts arrive in order, so those that have expired include the first.</summary>
    public bool IsComplete(Upload? upload) => upload is null
        || (Pending.ContainsKey(upload.Id) && parts.HighestOf(upload.Id) == upload.Parts && parts.Find(upload.Id, 1) is not null);

    public void Take(Upload? upload)
    {
        if (upload is not null) Pending.Remove(upload.Id);
    }

    public byte[] Read(Upload upload)
    {
        using var bytes = new MemoryStream();
        foreach (var part in parts.Of(upload.Id, 1, upload.Parts)) part.Body.WriteTo(bytes);
        return bytes.ToArray();
    }

    public void Delete(string? upload)
    {
        if (upload is null) return;
        Pending.Remove(upload);
        while (parts.Of(upload, 1, long.MaxValue).FirstOrDefault() is { } part) parts.Delete(part);
    }

    public void Expire(TimeSpan now)
    {
        if (Pending.Count == 0) return;
        foreach (var (upload, _) in Pending.Where(pending => now - pending.Value > Lifetime).ToArray()) Delete(upload);
    }
}
