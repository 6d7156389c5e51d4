using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Raft.Host.Launching;

/// <summary>
/// Gives a program the bytes of its arguments and variables (<see cref="NativeText"/>). .NET passes only UTF-8 on, so if there
/// are other bytes, a shell restores them from escapes and then replaces itself with the program. A process from posix_spawn
/// would need no shell, but .NET discards its exit code when this process is the first of a container.
/// </summary>
internal static partial class ExactStart
{
    private const string Shell = "/bin/sh";

    /// <summary>An escape has five characters, and Linux limits an argument to 128 KiB.</summary>
    private const int PartBytes = 16 * 1024;

    /// <summary>The variables that a shell sets or removes by itself.</summary>
    private static readonly string[] OfShell =
        ["_", "IFS", "LINENO", "OLDPWD", "OPTIND", "PPID", "PS1", "PS2", "PS4", "PWD", "SHELLOPTS", "SHLVL"];

    /// <summary>Changes a start that has, or inherits, bytes that are not UTF-8.</summary>
    public static ProcessStartInfo KeepingBytes(this ProcessStartInfo start)
    {
        if (!OperatingSystem.IsLinux()) return start;
        var variables = start.Environment;
        foreach (var (name, value) in NativeText.InvalidVariables())
        {
            variables.Remove(NativeText.Readable(name));
            variables[name] = value;
        }

        string[] words = [start.FileName, .. start.ArgumentList];
        if (words.Concat(variables.Select(variable => $"{variable.Key}={variable.Value}")).All(NativeText.IsValid)) return start;
        var parts = NativeText.Encode(ScriptOf(words, variables)).Chunk(PartBytes).Select(Escaped);
        start.FileName = Shell;
        start.ArgumentList.Clear();
        foreach (var word in (string[])["-c", "eval \"$(printf %b \"$@\")\"", Shell, .. parts]) start.ArgumentList.Add(word);
        return start;
    }

    /// <summary>Other users can read a command line, so a variable stays in the environment if the shell keeps it.</summary>
    private static string ScriptOf(string[] words, IDictionary<string, string?> variables)
    {
        List<string> lines = [];
        List<string> command = ["/usr/bin/env", .. OfShell.Select(name => $"-u{name}"), "--"];
        foreach (var (name, value) in variables.ToArray())
        {
            if (OfShell.Contains(name) || !ShellName().IsMatch(name))
            {
                variables.Remove(name);
                command.Add($"{name}={value}");
            }
            else if (!NativeText.IsValid(value!))
            {
                // The x protects line breaks at the end.
                variables[name] = Escaped(NativeText.Encode(value));
                lines.Add($"{name}=$(printf %bx \"${name}\"); {name}=${{{name}%x}}");
            }
        }

        return string.Join('\n', lines.Append($"exec {string.Join(' ', command.Concat(words).Select(Quoted))}"));
    }

    private static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Escaped(byte[] bytes) =>
        string.Concat(bytes.Select(one => one is >= 0x80 or (byte)'\\' ? $@"\0{Convert.ToString(one, 8)}" : $"{(char)one}"));

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex ShellName();
}
