using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Access;

/// <summary>Reads the audit trail, in which a request and its outcome are two records (docs/design/security.md).</summary>
internal static class AuditRecords
{
    public const string Done = "done";
    public const string Refused = "refused";
    public const string Failed = "failed";
    public const string Unknown = "unknown";

    public static IReadOnlyList<string> Outcomes { get; } = [Done, Refused, Failed, Unknown];

    /// <summary>Returns what a status of HTTP says. After 500 and 504 a change may have been made.</summary>
    public static string OutcomeOf(int status) => status switch
    {
        0 or 500 or 504 => Unknown,
        401 or 403 => Refused,
        < 400 => Done,
        _ => Failed,
    };

    /// <summary>Returns the requests of a range with their outcomes, the newest first. It changes no record.</summary>
    public static IEnumerable<AuditRecord> Select(IReadOnlyList<AuditRecord> records, AuditRange range)
    {
        var outcomes = records.Where(record => record.OutcomeOf != 0).DistinctBy(record => record.OutcomeOf)
            .ToDictionary(record => record.OutcomeOf);
        bool Has(string text) => text.Contains(range.Contains, StringComparison.OrdinalIgnoreCase);
        return records.Where(record => record.OutcomeOf == 0 && record.Index < range.Before)
            .OrderByDescending(record => record.Index)
            .Select(request => outcomes.TryGetValue(request.Id, out var outcome) ? Joined(request, outcome) : request)
            .Where(record => range.Outcome.Length == 0 || range.Outcome == OutcomeOf(record.Status))
            .Where(record => Has(record.Who) || Has(record.From) || Has(record.What));
    }

    /// <summary>Returns a copy of a request that has its outcome.</summary>
    public static AuditRecord Joined(AuditRecord request, AuditRecord outcome) => new(request)
    {
        Status = outcome.Status,
        Count = outcome.Count,
        What = outcome.What.Length == 0 ? request.What : $"{request.What} ({outcome.What})",
    };
}
