using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Merges the names that the groups list, page by page.</summary>
internal static class ActorListing
{
    /// <summary>So many of the longest names fit into a message.</summary>
    public const int PageSize = 256;

    /// <inheritdoc cref="IActorClient.ListAsync{TActor}"/>
    public static async IAsyncEnumerable<string> ListAsync(
        IEnumerable<AskGroup> groups, ListActors list, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var next = new PriorityQueue<GroupNames, string>(StringComparer.Ordinal);
        var all = groups.Select(ask => new GroupNames(ask, list.Clone())).ToArray();
        var firsts = await Task.WhenAll(all.Select(names => names.NextAsync(cancellationToken))).ConfigureAwait(false);
        foreach (var (names, first) in all.Zip(firsts))
        {
            if (first is not null) next.Enqueue(names, first);
        }

        while (next.TryDequeue(out var names, out var name))
        {
            yield return name;
            if (await names.NextAsync(cancellationToken).ConfigureAwait(false) is { } following) next.Enqueue(names, following);
        }
    }

    private sealed class GroupNames(AskGroup ask, ListActors list)
    {
        private readonly Queue<string> _page = new();
        private bool _hasMore = true;

        /// <summary>Returns the group's next name; null after the last.</summary>
        public async Task<string?> NextAsync(CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_page.Count == 0 && _hasMore)
            {
                list.Limit = PageSize;
                var answer = await ask(new ActorQuery { List = list }.ToByteArray(), cancellationToken).ConfigureAwait(false);
                foreach (var actor in ActorList.Parser.ParseFrom(answer.Span).Actors) _page.Enqueue(list.After = actor.Name);
                _hasMore = _page.Count == PageSize;
            }

            return _page.TryDequeue(out var name) ? name : null;
        }
    }
}
