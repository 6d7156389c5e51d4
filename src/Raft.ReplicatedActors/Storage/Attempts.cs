using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The repeated commands that a leader has begun and none has decided. They are part of the group's state.</summary>
internal sealed class Attempts
{
    public const int MaxCount = 20_000;

    /// <summary>A command that its client has given up is never decided. One that is held back is attempted more often.</summary>
    private const long MaxAge = 2 * TimeSpan.MillisecondsPerDay;

    private readonly Dictionary<Guid, Attempt> _byId = [];
    private readonly SortedSet<(long Date, Guid Id)> _byDate = [];

    /// <summary>The oldest first. They never change.</summary>
    public IEnumerable<Attempt> All => _byDate.Select(one => _byId[one.Id]);

    public Attempt? Find(Guid id) => _byId.GetValueOrDefault(id);

    public void Begin(Attempt attempt)
    {
        var former = Find(ReceivedMessages.IdOf(attempt.Id));
        Set(new Attempt(attempt) { Count = (former?.Count ?? 0) + 1, Endings = former?.Endings ?? 0, HasEnded = false });
        while (_byId.Count > MaxCount || _byDate.Min.Date < attempt.Date - MaxAge) Remove(_byDate.Min.Id);
    }

    /// <summary>A process has ended within an attempt. It may say so twice, or after the command was decided.</summary>
    public void OnEnded(ByteString id)
    {
        if (Find(ReceivedMessages.IdOf(id)) is { HasEnded: false } attempt)
            Set(new Attempt(attempt) { Endings = attempt.Endings + 1, HasEnded = true });
    }

    /// <summary>Forgets an attempt of a term that did no harm, unless an earlier attempt of its command did.</summary>
    public void OnSurvived(ByteString id, long term)
    {
        if (Find(ReceivedMessages.IdOf(id)) is { Endings: 0 } attempt && attempt.Term == term) Remove(ReceivedMessages.IdOf(id));
    }

    public void Remove(Guid id)
    {
        if (_byId.Remove(id, out var attempt)) _byDate.Remove((attempt.Date, id));
    }

    public void Restore(IEnumerable<Attempt> attempts)
    {
        _byId.Clear();
        _byDate.Clear();
        foreach (var attempt in attempts) Set(attempt);
    }

    /// <summary>Adds attempts of another group, whose terms mean nothing here.</summary>
    public void Import(IEnumerable<Attempt> attempts)
    {
        foreach (var attempt in attempts.Where(attempt => Find(ReceivedMessages.IdOf(attempt.Id)) is null))
            Set(new Attempt(attempt) { Term = 0 });
    }

    private void Set(Attempt attempt)
    {
        var id = ReceivedMessages.IdOf(attempt.Id);
        Remove(id);
        _byId.Add(id, attempt);
        _byDate.Add((attempt.Date, id));
    }
}
