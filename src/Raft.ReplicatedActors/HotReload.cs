using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Metadata;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors;

[assembly: MetadataUpdateHandler(typeof(HotReload))]

namespace Raft.ReplicatedActors;

/// <summary>
/// Notices that hot reload has changed the members of an actor, or of a type that is stored or sent. Many caches describe those,
/// and would drop a new member, so from then on the process refuses all calls (docs/debugging.md). So it does after an edit of
/// code on which stored data depends, because only a start compares that code with the data. Thread-safe.
/// </summary>
/// <param name="outlineOf">Describes the members of a type, or returns null if it can't be edited.</param>
internal sealed class HotReload(Func<Type, string?> outlineOf)
{
    /// <summary>Null unless the code of the process can be edited.</summary>
    public static readonly HotReload? OfProcess = MetadataUpdater.IsSupported ? new(TypeOutline.Of) : null;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<Type, string?> _outlines = new();
    private readonly Dictionary<Module, AddedFields> _modules = [];
    private readonly Dictionary<(string Subject, ulong Hash), WatchedCode> _code = [];
    private volatile string? _refusal;

    /// <summary>Why no call may run, as a sentence; null while all types and all watched code are as they were.</summary>
    public string? Refusal => _refusal;

    /// <summary>Called by hot reload, after it has applied an edit and cleared the caches of reflection.</summary>
    /// <param name="types">Not used: a tool may leave them out.</param>
    public static void UpdateApplication(Type[]? types) => OfProcess?.Review();

    /// <summary>Remembers the members of a type and of its parts, before a cache does.</summary>
    public void Watch(Type type)
    {
        if (_outlines.ContainsKey(type)) return;
        lock (_lock)
        {
            // A field that an earlier edit has added is known from the start.
            LookForFields();
            Add(type);
        }
    }

    /// <summary>Remembers code on which stored data depends.</summary>
    /// <param name="subject">What the code is of, for the refusal.</param>
    /// <param name="hash">Hashes the code as it is now, and adds the methods that it has read to a set.</param>
    public void WatchCode(string subject, Func<ISet<MethodBase>, ulong> hash)
    {
        var code = new WatchedCode(hash);
        lock (_lock) _code.TryAdd((subject, code.FirstHash), code);
    }

    public void Review()
    {
        foreach (var (type, outline) in _outlines)
        {
            if (outline is not null && outline != outlineOf(type)) Refuse(type);
        }

        lock (_lock) LookAtCode(_ => true);
    }

    /// <summary>
    /// Called when a value has been written. Edited code runs before <see cref="UpdateApplication"/> is called, and may have
    /// filled a new field or computed another value already. A debugger leaves no such time, and would stop at the exception of
    /// each look.
    /// </summary>
    /// <exception cref="ActorDefinitionException">The bytes may lack a member, or not fit the stored data.</exception>
    public void RequireUnchanged()
    {
        if (!Debugging.OfProcess.IsOn)
        {
            lock (_lock)
            {
                LookForFields();
                LookAtCode(code => code.HasNewBodies());
            }
        }

        if (Refusal is { } why) throw new ActorDefinitionException(why);
    }

    private void Add(Type type)
    {
        if (_outlines.ContainsKey(type)) return;
        var isDeclared = !type.HasElementType && !type.IsConstructedGenericType && !type.IsGenericParameter;
        var outline = _outlines[type] = isDeclared ? outlineOf(type) : null;
        if (outline is not null && !_modules.ContainsKey(type.Module)) _modules[type.Module] = new AddedFields(type.Module);
        foreach (var part in TypeOutline.PartsOf(type, isEditable: outline is not null)) Add(part);
    }

    private void LookForFields()
    {
        foreach (var field in _modules.Values.SelectMany(module => module.Take()))
        {
            if (field is { IsStatic: false, DeclaringType: { } owner } && _outlines.ContainsKey(owner)) Refuse(owner);
        }
    }

    private void LookAtCode(Func<WatchedCode, bool> isDue)
    {
        foreach (var ((subject, _), code) in _code)
        {
            if (_refusal is null && isDue(code) && code.Hash() != code.FirstHash) Refuse($"the code of {subject}");
        }
    }

    private void Refuse(Type changed) => Refuse($"the members of {changed.Name}");

    private void Refuse(string changed) =>
        _refusal ??= $"Hot reload has changed {changed}, so restart the application (Ctrl+R in dotnet watch).";
}
