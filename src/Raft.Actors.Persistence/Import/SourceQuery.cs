using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Configuration;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// The read journal of an import. If it is a plugin, it is opened again in the <see cref="SourceSystem"/>: there no adapter hides
/// events from it, it returns them as they are stored, and it has settings for an import.
/// </summary>
internal sealed class SourceQuery
{
    private const string Queries = "akka.persistence.query.journal";

    private readonly ActorSystem _application;
    private readonly ICurrentAllEventsQuery? _given;
    private readonly string _journal;
    private readonly string? _plugin;

    /// <summary>Without <paramref name="given"/>, the read journal is that of Akka.Persistence.Sql.</summary>
    /// <exception cref="InvalidOperationException">Adapters may hide events from it.</exception>
    public SourceQuery(ActorSystem application, ICurrentAllEventsQuery? given, string journal)
    {
        (_application, _given, _journal) = (application, given, journal);
        var config = application.Settings.Config;
        _plugin = given is null ? NodeJournalImport.Query : (config.GetConfig(Queries) ?? Config.Empty).AsEnumerable()
            .Where(section => section.Value.IsObject()).Select(section => $"{Queries}.{section.Key}").FirstOrDefault(IsGiven);
        if (_plugin is null && config.GetConfig($"{journal}.event-adapter-bindings")?.AsEnumerable().Any() == true)
            throw new InvalidOperationException(
                $"{journal} has event adapters, which may hide events from its query. Give them only to the Raft journal.");
    }

    /// <summary>
    /// By default, Akka.Persistence.Sql waits ten seconds for each gap among the offsets, and a service that deletes events makes
    /// gaps faster than that. The import notices by itself if the query has passed an event.
    /// </summary>
    public string Settings => _plugin is null ? "" : $$"""
        {{_plugin}} {
          write-plugin = {{HoconText.Quoted(_journal)}}
          journal-sequence-retrieval.query-delay = 50ms
          refresh-interval = 50ms
          max-buffer-size = 2000
        }
        {{(_given is null ? NodeJournalImport.QuerySettings(_application, _journal) : "")}}
        """;

    public async Task<ICurrentAllEventsQuery> OpenAsync(ActorSystem reader, SourcePlugins source)
    {
        if (_plugin is null) return _given!;
        if (_given is null || _application.Settings.Config.HasPath($"{_plugin}.connection-string"))
            return reader.ReadJournalFor<ICurrentAllEventsQuery>(_plugin);

        // A second instance of a journal in memory is empty, and so would be its query.
        var first = _given.CurrentAllEvents(Offset.NoOffset()).Take(1)
            .RunWith(Sink.Seq<EventEnvelope>(), _application.Materializer());
        foreach (var listed in await first.ConfigureAwait(false))
        {
            if ((await source.ReplayAsync(listed.PersistenceId, 1, 1, max: 1).ConfigureAwait(false)).Highest == 0)
                throw new InvalidOperationException($"The query lists events of {listed.PersistenceId}, which {_journal} lacks.");
        }

        return reader.ReadJournalFor<ICurrentAllEventsQuery>(_plugin);
    }

    private bool IsGiven(string plugin)
    {
        var config = _application.Settings.Config.GetConfig(plugin);
        var writer = config.GetString("write-plugin", "");
        if (writer != _journal && (writer.Length > 0 || !config.HasPath("connection-string"))) return false;
        try
        {
            return _application.ReadJournalFor<ICurrentAllEventsQuery>(plugin) == _given;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A plugin that can't start is not the one that the application has opened.
            return false;
        }
    }
}
