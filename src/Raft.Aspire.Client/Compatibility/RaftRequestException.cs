using System.ComponentModel;
using System.Net;
using Current = Raft.Client;

namespace Raft.Aspire.Client;

/// <summary>The <see cref="Current.RaftRequestException"/> of <see cref="RaftKeyValueClient"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftRequestException : Exception
{
    internal RaftRequestException(Current.RaftRequestException cause)
        : base(cause.Message) => (StatusCode, IsOutcomeUnknown) = (cause.StatusCode, cause.IsOutcomeUnknown);

    /// <inheritdoc cref="Current.RaftRequestException.StatusCode"/>
    public HttpStatusCode? StatusCode { get; }

    /// <inheritdoc cref="Current.RaftRequestException.IsOutcomeUnknown"/>
    public bool IsOutcomeUnknown { get; }
}
