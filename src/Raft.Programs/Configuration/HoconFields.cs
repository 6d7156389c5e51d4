using Raft.Actors.Configuration;

namespace Raft.Programs.Configuration;

/// <summary>
/// The fields of a HOCON file. A substitution names a key of the file, or else a variable; if an optional one names neither, its
/// field is left out.
/// </summary>
internal sealed class HoconFields
{
    private readonly Stack<Field> _open = new([new Field(Key: null, Path: "")]);
    private readonly List<string> _paths = [];
    private readonly List<Substitution> _substitutions = [];

    /// <summary>Adds a field inside the current one, or an element of an array if the key is null.</summary>
    public void AddField(string? key, string path, Action addValue)
    {
        var field = new Field(key, path);
        _open.Peek().Parts.Add(field);
        _open.Push(field);
        _paths.Add(path);
        addValue();
        _open.Pop();
    }

    /// <summary>Adds text to the value of the current field.</summary>
    public void Add(string text) => _open.Peek().Parts.Add(text);

    public void AddSubstitution(string name, bool isOptional, string place)
    {
        _substitutions.Add(new Substitution(name, isOptional, _open.Peek().Path, place));
        _open.Peek().Parts.Add(_substitutions[^1]);
    }

    /// <summary>Returns HOCON whose only substitutions name its own keys.</summary>
    /// <exception cref="BadVariableException">A substitution has no value.</exception>
    public string ToText(Variables variables) => TextOf(_open.Peek(), variables).Trim();

    private static bool IsIn(string path, string section) =>
        path == section || path.StartsWith($"{section}.", StringComparison.Ordinal);

    private string TextOf(Field field, Variables variables)
    {
        var parts = field.Parts.Select(part => part switch
        {
            Field inner => TextOf(inner, variables),
            Substitution substitution => TextOf(substitution, variables),
            _ => (string)part,
        });
        var value = string.Concat(parts).Trim();
        return value.Length == 0 ? "" : field.Key is null ? $"{value}\n" : $"{field.Key} = {value}\n";
    }

    private string TextOf(Substitution substitution, Variables variables)
    {
        var (name, isOptional, _, place) = substitution;
        if (_paths.Any(path => IsIn(path, name)))
            return LeadsTo(substitution, substitution, [])
                ? throw new BadVariableException($"{place}: ${{{name}}} depends on itself. Write its value instead.")
                : $"${{{name}}}";
        if (variables[name] is { } value) return HoconText.Quoted(value);
        return isOptional
            ? ""
            : throw new BadVariableException($"{place}: ${{{name}}} is neither a key of this file nor a variable that is set.");
    }

    /// <summary>Akka would follow a cycle until the stack overflows.</summary>
    private bool LeadsTo(Substitution from, Substitution to, HashSet<Substitution> seen) => _substitutions
        .Where(next => IsIn(next.Path, from.Name))
        .Any(next => next == to || (seen.Add(next) && LeadsTo(next, to, seen)));

    private sealed record Field(string? Key, string Path)
    {
        /// <summary>Texts, substitutions and fields.</summary>
        public List<object> Parts { get; } = [];
    }

    private sealed record Substitution(string Name, bool IsOptional, string Path, string Place);
}
