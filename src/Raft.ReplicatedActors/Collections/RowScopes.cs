namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// Tells a stored collection where its elements are. They are rows of the state store, which each run of a handler reads and
/// writes through an <see cref="IRowScope"/> of its own. A state object can outlive that run, so a collection keeps no scope, and
/// asks for <see cref="Current"/> at each use. The library enters a scope on its thread to read or write a state.
/// </summary>
internal static class RowScopes
{
    [ThreadStatic]
    private static (IRowScope? Scope, bool IsStoring, bool IsElement) _entered;

    public static IRowScope? Current => _entered.Scope ?? (IsStoring ? null : (RunningHandler.Current as IHasRows)?.Rows);

    /// <summary>Whether this thread writes a state with handles. Anywhere else, JSON has the elements of a collection.</summary>
    public static bool IsStoring => _entered.IsStoring;

    /// <summary>Whether this thread reads or writes a state, instead of running a handler.</summary>
    public static bool IsEntered => _entered.Scope is not null;

    public static Entered Enter(IRowScope? scope, bool isStoring = false)
    {
        (var outer, _entered) = (_entered, (scope, isStoring, IsElement: false));
        return new Entered(outer);
    }

    /// <summary>Whether this thread writes what goes into rows, or a state that has some.</summary>
    public static bool OmitsComputed => _entered.IsStoring || _entered.IsElement;

    /// <summary>Lets an element be written as a row.</summary>
    public static Entered EnterElement(IRowScope scope)
    {
        (var outer, _entered) = (_entered, (scope, IsStoring: false, IsElement: true));
        return new Entered(outer);
    }

    /// <summary>Lets a state be read and written again with its handles as they are, and without any rows.</summary>
    public static Entered EnterNone() => Enter(scope: null, isStoring: true);

    public readonly struct Entered((IRowScope? Scope, bool IsStoring, bool IsElement) outer) : IDisposable
    {
        public void Dispose() => _entered = outer;
    }
}
