using System.Globalization;
using Raft.Actors.Archives;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft backups</c>.</summary>
internal static class BackupsText
{
    /// <summary>Returns a time as one word that <c>--at</c> reads. Without milliseconds it would name an earlier point.</summary>
    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public static void Write(TextWriter output, IReadOnlyList<BackupHistory> histories)
    {
        if (histories.Count == 0) return;
        Terminal.WriteTable(output, ["#history", "cluster", "from", "to", "#size"], histories.SelectMany(RowsOf));
        if (histories.Any(history => history.Spans.Count > 0))
            output.WriteLine("raft restore --at takes any time within a row. An idle service adds a point each hour.");
    }

    private static IEnumerable<TableRow> RowsOf(BackupHistory history) =>
        history.Spans.Select(span => (From: Time(span.From), To: Time(span.To))).DefaultIfEmpty((From: "-", To: "-"))
            .Select((span, at) => new TableRow(
                history.Problem is null ? Tone.Plain : Tone.Warning,
                history.Number, history.Cluster, span.From, span.To, at == 0 ? Readable.Bytes(history.Bytes) : null));
}
