using Raft.Actors.Clients;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;

namespace Raft.Simulation.Backups;

/// <summary>A group of a <see cref="RestoredService"/>: a sole node, whose entries commit at once.</summary>
internal sealed class RestoredGroup : IDecidingLeader
{
    private readonly RestoredService _service;
    private readonly Action<Effect> _deliver;
    private readonly List<Effect> _undelivered = [];
    private LaneSizes? _sizes;
    private long _index;

    public RestoredGroup(ActorStateMachine machine, RestoredService service, Action<Effect> deliver)
    {
        (Machine, _service, _deliver) = (machine, service, deliver);
        machine.Attach(service);
    }

    public ActorStateMachine Machine { get; }

    public Term Term { get; } = new(int.MaxValue);

    public ClusterId Cluster => _service.Cluster;

    /// <summary>Later than that of any run, as the log time of a restored group goes on.</summary>
    public TimeSpan LogTime => TimeSpan.FromMinutes(30) + _service.Now;

    public int MaxDecisionBytes => int.MaxValue;

    public long MaxStateBytes => 0;

    public long MaxOutboxBytes => 0;

    public MemberReports Members { get; } = new(Format: int.MaxValue, ConfirmState: true);

    public int MaxCommandBytes => int.MaxValue;

    public void Append(ReadOnlyMemory<byte> entry) => Append(entry, command: null);

    public bool KeepsKeysFrom(TimeSpan time) => false;

    public TimeSpan MemoryOf(bool hasKey) => TimeSpan.FromHours(1);

    public IEnumerable<Effect> Undelivered => _undelivered;

    public void Measure(LaneSizes sizes)
    {
        _sizes = sizes;
        foreach (var effect in _undelivered) Count(effect);
    }

    /// <summary>Lets the awaited commands of an effect's sender wait for its delivery.</summary>
    public async Task CountDuringAsync(Effect effect, Func<Task> deliver)
    {
        _undelivered.Add(effect);
        Count(effect);
        await deliver().ConfigureAwait(false);
        _undelivered.Remove(effect);
        _sizes!.Remove(effect);
        _sizes.Bytes -= effect.Payload.Length;
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> bytes)
    {
        var command = new Pending(this, bytes);
        _service.Post(() => Machine.Decide(command));
        _service.Settle();
        return command.Task;
    }

    private void Count(Effect effect)
    {
        _sizes?.Add(effect);
        _sizes?.Bytes += effect.Payload.Length;
    }

    private void Append(ReadOnlyMemory<byte> entry, Pending? command) => _service.Post(() =>
    {
        var context = new CommandContext(new LogIndex(++_index), Term, LogTime);
        var applied = new Applied<ReadOnlyMemory<byte>>(context.Index, Term, Machine.Apply(context, entry));
        foreach (var effect in context.Emitted.Where(effect => effect.Due <= LogTime)) _deliver(effect);
        if (command is null) return;
        if (context.IsVoid) Machine.Decide(command);
        else _service.Reply(() => command.SetResult(applied));
    });

    private sealed class Pending(RestoredGroup group, ReadOnlyMemory<byte> bytes)
        : TaskCompletionSource<Applied<ReadOnlyMemory<byte>>>, IPendingCommand
    {
        public ReadOnlyMemory<byte> Command => bytes;

        public ReadOnlyMemory<byte> Metadata => default;

        public string? Identity => null;

        public bool HasKey => false;

        public bool IsRepeated => false;

        public TraceParent? Trace => null;

        public void Append(ReadOnlyMemory<byte> decision) => group.Append(decision, this);

        public void Pass() => Append(bytes);

        public void Overload() => Refuse("The group is overloaded.");

        public void Refuse(string why, byte[]? redirect = null) =>
            group._service.Reply(() => SetException(new RequestRefusedException(why) { Redirect = redirect }));

        public void GiveUp(string why) => Refuse(why);
    }
}
