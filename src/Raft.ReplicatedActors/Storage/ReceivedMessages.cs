using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// Recognises messages of actors that come again, however late. Each message says up to when its sender's group has delivered all
/// others, so that only the ids of the newest ones are remembered.
/// </summary>
internal sealed class ReceivedMessages
{
    private const int GuidBytes = 16;

    private readonly SortedDictionary<string, Source> _sources = new(StringComparer.Ordinal);

    /// <summary>
    /// The sources by their group. After a restore or a recovery, a group is another cluster and so another source, but it still
    /// delivers what was in its outbox.
    /// </summary>
    private readonly Dictionary<string, List<Source>> _ofGroup = new(StringComparer.Ordinal);

    /// <summary>Whether the message has not come from its source before, as release 0.2 decides it; from now on it has.</summary>
    public bool IsNew(Call call)
    {
        if (call.Source.Length == 0) return true;
        var source = SourceOf(call.Source);
        return source.IsNew(call.Due, call.Effect, call.DeliveredBefore);
    }

    /// <summary>A source has delivered all that was due within a span, so those ids are no longer needed.</summary>
    public void OnDelivered(string source, DueSpan span) => _sources.GetValueOrDefault(source)?.OnDelivered(span);

    /// <summary>Whether the message has come when its group was another cluster. Changes nothing.</summary>
    public bool HasFromFormerCluster(Call call)
    {
        if (call.Source.Length == 0 || !_ofGroup.TryGetValue(GroupOf(call.Source), out var sources)) return false;
        var own = _sources.GetValueOrDefault(call.Source);
        foreach (var other in sources)
        {
            if (other != own && other.Remembers(call.Due, call.Effect)) return true;
        }

        return false;
    }

    /// <summary>Whether the message has come before. Changes nothing.</summary>
    public bool Has(Call call)
    {
        if (call.Source.Length == 0) return false;
        if (_sources.TryGetValue(call.Source, out var source)
            && (source.WasDelivered(call.Due) || source.Remembers(call.Due, call.Effect)))
            return true;

        // A recovered outbox can be older than this group, which has then forgotten the id. The due time is one of the origin.
        if (_sources.TryGetValue(call.Origin, out var origin) && origin.WasDelivered(call.Due)) return true;
        return HasFromFormerCluster(call);
    }

    /// <summary>Whether the message before this one has come, if the sender names one. Changes nothing.</summary>
    public bool HasPredecessorOf(Call call) => call.AfterEffect.IsEmpty
        || Has(new Call { Source = call.Source, Origin = call.Origin, Due = call.AfterDue, Effect = call.AfterEffect });

    /// <summary>The state for a snapshot.</summary>
    public IEnumerable<ReceivedFrom> State() => _sources.Select(source => source.Value.State(source.Key));

    /// <summary>Replaces the state by that of a snapshot.</summary>
    public void Restore(IEnumerable<ReceivedFrom> state)
    {
        _sources.Clear();
        _ofGroup.Clear();
        Import(state);
    }

    /// <summary>Adds what another group has received. What a sender has delivered, it has delivered to all groups.</summary>
    public void Import(IEnumerable<ReceivedFrom> state)
    {
        foreach (var from in state) SourceOf(from.Source).Import(from);
    }

    /// <summary>Returns the id of an effect; an empty one if the bytes are none.</summary>
    public static Guid IdOf(ByteString effect) => effect.Length == GuidBytes ? new Guid(effect.Span, bigEndian: true) : default;

    private static string GroupOf(string source) => source.Split('@')[0];

    private Source SourceOf(string name)
    {
        if (_sources.TryGetValue(name, out var source)) return source;
        if (!_ofGroup.TryGetValue(GroupOf(name), out var same)) _ofGroup[GroupOf(name)] = same = [];
        same.Add(source = _sources[name] = new Source());
        return source;
    }

    private sealed class Source
    {
        private readonly SortedSet<(long Due, Guid Effect)> _newest = [];
        private readonly DueSpans _delivered = new();
        private long _deliveredBefore;

        /// <summary>Only the id counts, because the log times of two clusters can't be compared.</summary>
        public bool Remembers(long due, ByteString effect) => _newest.Contains((due, IdOf(effect)));

        public bool WasDelivered(long due) => due < _deliveredBefore || _delivered.Contains(due);

        public bool IsNew(long due, ByteString effect, long deliveredBefore)
        {
            if (WasDelivered(due) || !_newest.Add((due, IdOf(effect)))) return false;

            // The message itself was not delivered before. Whoever says so is wrong, and must not stop the state machine.
            _deliveredBefore = Math.Max(_deliveredBefore, Math.Min(deliveredBefore, due));
            while (_newest.Min.Due < _deliveredBefore) _newest.Remove(_newest.Min);
            _delivered.RemoveBefore(_deliveredBefore);
            return true;
        }

        public void OnDelivered(DueSpan span)
        {
            if (DueSpans.IsEmpty(span) || span.Before <= _deliveredBefore) return;
            _delivered.Add(span);
            _newest.GetViewBetween((span.After + 1, Guid.Empty), (span.Before - 1, Guid.AllBitsSet)).Clear();
        }

        public void Import(ReceivedFrom state)
        {
            _deliveredBefore = Math.Max(_deliveredBefore, state.DeliveredBefore);
            foreach (var (due, effect) in state.Dues.Zip(state.Effects)) _newest.Add((due, IdOf(effect)));
            foreach (var span in state.Delivered) OnDelivered(span);
            _delivered.RemoveBefore(_deliveredBefore);
            _newest.RemoveWhere(message => WasDelivered(message.Due));
        }

        public ReceivedFrom State(string name)
        {
            var state = new ReceivedFrom { Source = name, DeliveredBefore = _deliveredBefore, Delivered = { _delivered.All } };
            state.Dues.Add(_newest.Select(message => message.Due));
            state.Effects.Add(_newest.Select(message => ActorKey.Bytes(message.Effect)));
            return state;
        }
    }
}
