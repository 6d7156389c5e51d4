using System.ComponentModel;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Clients;

#pragma warning disable RS0022 // The base class has no protected members to expose.

/// <summary>The former name of <see cref="RaftUnavailableException"/>; as its base class, it catches that exception.</summary>
/// <param name="message">Why nothing was done.</param>
[Obsolete("Use RaftUnavailableException.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public class NotDoneException(string message) : RaftClientException(message);
