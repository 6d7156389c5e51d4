using Microsoft.Extensions.Logging;

namespace Raft.Hosting;

/// <summary>What <c>UseRaft</c> itself logs.</summary>
internal static partial class HostingLog
{
    public const string Category = "Raft.Hosting";

    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    public static partial void Doubtful(this ILogger log, string warning);
}
