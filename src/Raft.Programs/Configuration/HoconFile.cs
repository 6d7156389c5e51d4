namespace Raft.Programs.Configuration;

/// <summary>
/// Checks a HOCON file and prepares it for Akka's parser, which skips what it does not understand, such as everything after a
/// stray brace, and knows neither included files nor variables.
/// </summary>
internal sealed class HoconFile
{
    private const int MaxBytes = 1024 * 1024;
    private const int MaxIncludes = 64;
    private const int MaxDepth = 64;

    private readonly HoconFields _fields = new();
    private int _includes;
    private int _depth;

    /// <summary>Returns the text of a file, with the files that it includes and the variables that it names.</summary>
    /// <exception cref="StartupException">A file can't be read or is not HOCON. The message names its line.</exception>
    public static string Read(string path, Variables variables)
    {
        var file = new HoconFile();
        file.ReadFile(path, section: "");
        return file._fields.ToText(variables);
    }

    private static string TextOf(string path)
    {
        try
        {
            if (new FileInfo(path).Length > MaxBytes) throw new IOException($"It has more than {MaxBytes} bytes.");

            // The specification of HOCON counts U+FEFF as white space, anywhere in a file.
            return File.ReadAllText(path).Replace('\uFEFF', ' ').Replace("\r\n", "\n", StringComparison.Ordinal)
                .Replace('\r', '\n');
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"{path} can't be read. {e.Message}", e);
        }
    }

    private static StartupException Unexpected(HoconScanner file) => file.Error(file.Next switch
    {
        '}' or ']' => $"this {file.Next} closes nothing. Remove it, or add the bracket that opens it.",
        '"' => "a text in quotes does not end on its line.",
        HoconScanner.End => "the file ends too early.",
        _ => $"a value is missing before this {file.Next}, or the text around it needs double quotes.",
    });

    private void ReadFile(string path, string section)
    {
        var file = new HoconScanner(path, TextOf(path));
        file.RequireOneEncoding();
        file.SkipLines();
        ReadFields(file, section, isInBraces: file.Take('{'));
        file.SkipLines();
        if (file.Next != HoconScanner.End) throw Unexpected(file);
    }

    private void ReadFields(HoconScanner file, string section, bool isInBraces) =>
        ReadItems(file, isInBraces ? '}' : HoconScanner.End, () =>
        {
            if (file.TakeInclude() is { } name) Include(file, name, section);
            else ReadField(file, section);
        });

    private void ReadItems(HoconScanner file, char closing, Action readItem)
    {
        if (++_depth > MaxDepth) throw file.Error($"more than {MaxDepth} levels are nested.");
        var (opened, opening) = (file.Line, closing == ']' ? '[' : '{');
        for (file.SkipLines(); file.Next != closing; file.SkipLines())
        {
            if (file.Next == HoconScanner.End || (closing == ']' && file.Next == '}'))
                throw file.Error($"the {opening} of line {opened} is not closed. Add a {closing}.");
            if (!file.Take(',')) readItem();
        }

        if (closing != HoconScanner.End) file.Take(closing);
        _depth--;
    }

    private void Include(HoconScanner file, string name, string section)
    {
        var named = Path.GetFullPath(name, Path.GetDirectoryName(Path.GetFullPath(file.File))!);
        var path = ((string[])[named, $"{named}.conf"]).FirstOrDefault(File.Exists)
            ?? throw file.Error($"the included file {named} does not exist.");
        if (++_includes > MaxIncludes || _depth == MaxDepth) throw file.Error("too many files are included, or one by itself.");
        ReadFile(path, section);
    }

    private void ReadField(HoconScanner file, string section)
    {
        var place = file.Place;
        var key = file.TakeKey() ?? throw Unexpected(file);
        var path = section + key.Replace("\"", "", StringComparison.Ordinal);
        file.SkipLines();
        if (file.Next != '{' && !file.Take('=') && !file.Take(':'))
            throw new BadVariableException($"{place}: '{key}' has no value. Write KEY = VALUE.");
        file.SkipLines();
        _fields.AddField(key, path, () => ReadValue(file, path));
    }

    private void ReadValue(HoconScanner file, string path)
    {
        if (file.IsAtEndOfValue) throw file.Error($"{path} has no value.");
        while (!file.IsAtEndOfValue)
        {
            if (file.Take('{'))
            {
                _fields.Add("{\n");
                ReadFields(file, $"{path}.", isInBraces: true);
                _fields.Add("}");
                return;
            }

            if (file.Take('[')) ReadArray(file, path);
            else if (file.TakeSubstitution() is var (name, isOptional)) _fields.AddSubstitution(name, isOptional, file.Place);
            else _fields.Add(file.TakeText() ?? throw Unexpected(file));
        }
    }

    private void ReadArray(HoconScanner file, string path)
    {
        _fields.Add("[");
        ReadItems(file, ']', () => _fields.AddField(key: null, path, () => ReadValue(file, path)));
        _fields.Add("]");
    }
}
