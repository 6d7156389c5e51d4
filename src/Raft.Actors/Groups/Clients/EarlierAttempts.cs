namespace Raft.Actors.Clients;

/// <summary>The attempts of pending commands that were given up for another, and that a node may still answer.</summary>
internal sealed class EarlierAttempts
{
    private readonly Dictionary<long, ClientRequest> _requests = [];
    private readonly Dictionary<ClientRequest, List<long>> _ids = [];

    /// <summary>Adds the current attempt of a request.</summary>
    public void Add(ClientRequest request)
    {
        _requests[request.Id] = request;
        if (_ids.TryGetValue(request, out var ids)) ids.Add(request.Id);
        else _ids.Add(request, [request.Id]);
    }

    public ClientRequest? Find(long id) => _requests.GetValueOrDefault(id);

    public void Remove(ClientRequest request)
    {
        if (_ids.Count == 0 || !_ids.Remove(request, out var ids)) return;
        foreach (var id in ids) _requests.Remove(id);
    }
}
