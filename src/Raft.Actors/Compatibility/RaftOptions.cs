using System.ComponentModel;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Configuration;

public sealed partial class RaftOptions
{
    /// <summary>The former name of <see cref="AllowInMemoryJournal"/>.</summary>
    [Obsolete("Use AllowInMemoryJournal.", DiagnosticId = Former.Warning)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool? Volatile
    {
        get => AllowInMemoryJournal;
        set => AllowInMemoryJournal = value;
    }
}
