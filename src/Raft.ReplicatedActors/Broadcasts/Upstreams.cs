using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// The sessions of this process: a node has one at each other node, and a client one at the node that has answered first. They
/// exist only while something is watched or asked. Each new name gets a ticket, which the nodes confirm. The hub guards it.
/// </summary>
/// <param name="network">The process's network.</param>
/// <param name="newId">Returns an id that no other session has.</param>
internal sealed class Upstreams(IBroadcastNetwork network, Func<ulong> newId)
{
    private readonly List<Upstream> _all = [];
    private readonly Queue<(long Ticket, TaskCompletionSource Placed, TimeSpan Since)> _waits = new();
    private readonly HashSet<string> _watched = new(StringComparer.Ordinal);
    private TimeSpan? _usedAt;

    public ClientAsks Asks { get; } = new(network.Id, network.RequestTimeout);

    public long Ticket { get; private set; }

    public bool IsActive => _usedAt is not null;

    /// <summary>The newest ticket that all nodes which answer have confirmed.</summary>
    public long Placed
    {
        get
        {
            if (network.IsClient) return Home?.Placed ?? 0;
            var (placed, now) = (Ticket, network.Now);
            foreach (var one in _all) placed = one.IsSilent(now) ? placed : Math.Min(placed, one.Placed);
            return placed;
        }
    }

    /// <summary>The session of a client; null while it looks for a node.</summary>
    private Upstream? Home => network.IsClient && _all is [{ Token: not 0 } only] ? only : null;

    /// <returns>The name's ticket.</returns>
    public long Watch(string key)
    {
        Use();
        _watched.Add(key);
        foreach (var one in _all) one.OnChanged(key, isWatched: true);
        return ++Ticket;
    }

    public void Unwatch(string key)
    {
        _watched.Remove(key);
        foreach (var one in _all) one.OnChanged(key, isWatched: false);
    }

    public Task WhenPlacedAsync(long ticket)
    {
        if (ticket <= Placed) return Task.CompletedTask;
        var placed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waits.Enqueue((Ticket, placed, network.Now));
        return placed.Task;
    }

    /// <summary>Opens the sessions if there are none.</summary>
    public void Use()
    {
        if (!IsActive) FollowNodes();
        _usedAt = network.Now;
    }

    /// <returns>The frame's load; null if it has no new one.</returns>
    public BroadcastLoad? Accept(BroadcastFrame frame)
    {
        if (_all.Find(one => one.Session == frame.Session) is not { } session) return null;
        if (frame.IsClosed || (session.Token != 0 && session.Token != frame.Token))
        {
            Replace(session);
            return null;
        }

        if (session.Token == 0) session.Open(frame.Token, _watched);
        if (network.IsClient) _all.RemoveAll(other => other != session);
        session.Placed = Math.Max(session.Placed, frame.Placed);
        var load = session.Exchange.Accept(frame, network.Now);
        foreach (var answer in load?.Answers ?? []) Asks.OnAnswered(answer);
        return load;
    }

    public void Tick()
    {
        var now = network.Now;
        if (_watched.Count > 0 || !Asks.IsEmpty) _usedAt = now;
        if (now - _usedAt >= BroadcastLimits.Linger) _usedAt = null;
        if (!IsActive) _all.Clear();
        else if (Home is not { } home) FollowNodes();
        else if (home.IsSilent(now)) Replace(home);
        Asks.Expire(now);
        while (network.IsClient && Home is null && _waits.TryPeek(out var wait) && now - wait.Since >= network.RequestTimeout)
            _waits.Dequeue().Placed.SetException(new RaftUnavailableException(ClientAsks.NoNode));
    }

    /// <summary>Ends the waits that are over, and adds the frames that are due.</summary>
    public void Flush(List<Action> sends)
    {
        var (placed, now) = (Placed, network.Now);
        while (_waits.TryPeek(out var wait) && wait.Ticket <= placed) _waits.Dequeue().Placed.SetResult();
        foreach (var session in _all)
        {
            if (session.Next(Ticket, Asks, now) is not { } frame) continue;
            frame.IsClient = network.IsClient;
            sends.Add(() => network.Send(session.Node, frame));
        }
    }

    public void Stop(List<Action> sends, Func<Exception> why)
    {
        foreach (var one in _all.Where(one => one.Token != 0))
            sends.Add(() => network.Send(one.Node, new() { Session = one.Session, Token = one.Token, IsClosed = true }));
        _all.Clear();
        while (_waits.TryDequeue(out var wait)) wait.Placed.SetException(why());
        Asks.Stop(why);
    }

    private void FollowNodes()
    {
        string[] nodes = [.. network.Nodes];
        _all.RemoveAll(one => !nodes.Contains(one.Node));

        // Clients begin at different nodes, because the first one tends to answer first.
        var first = (int)(network.Id % (ulong)Math.Max(1, nodes.Length));
        foreach (var node in nodes[first..].Concat(nodes[..first]).Except(_all.Select(one => one.Node)).ToArray())
            _all.Add(new Upstream(node, newId(), network.Now));
    }

    /// <summary>The node has stopped or forgotten the session, so no watch waits for it until it answers again.</summary>
    private void Replace(Upstream ended)
    {
        if (ended == Home) Asks.OnNodeLost();
        _all[_all.IndexOf(ended)] = new Upstream(ended.Node, newId(), network.Now - BroadcastLimits.Silence);
        if (network.IsClient) FollowNodes();
    }
}
