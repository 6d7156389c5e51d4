namespace Raft.Hosting.Settings;

/// <summary>The section <c>Raft:Api</c>: what a web application maps for operators.</summary>
internal sealed class ApiSettings
{
    private const string Off = "off";

    public ApiSettings(SectionReader read)
    {
        (Path, HealthPath) = (PathOf(read, "Api:Path", "/raft"), PathOf(read, "Api:HealthPath", "/health"));
        (Token, Hosts) = (read.Text("Api:Token"), read.List("Api:Hosts"));

        // Only a secret can tell an operator from anybody who makes this machine send a request.
        AllowChanges = read.Flag("Api:AllowChanges") ?? Token is not null;
        IssueTokens = read.Flag("Api:IssueTokens") ?? false;
    }

    /// <summary>The path of the dashboard and the API; null for none.</summary>
    public string? Path { get; }

    /// <summary>The path before <c>/live</c> and <c>/ready</c>; null for none.</summary>
    public string? HealthPath { get; }

    public string? Token { get; }

    public IReadOnlyList<string> Hosts { get; }

    public bool AllowChanges { get; }

    public bool IssueTokens { get; }

    /// <summary>The group that is a key-value store; null if there is none.</summary>
    public string? Store { get; set; }

    private static string? PathOf(SectionReader read, string key, string standard) => (read.Text(key) ?? standard) switch
    {
        var text when text.Equals(Off, StringComparison.OrdinalIgnoreCase) => null,
        var text when text.Trim('/') is { Length: > 0 } inner && !inner.Contains("//", StringComparison.Ordinal)
            && inner.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '-' or '_' or '.') => $"/{inner}",
        var text => throw read.Wrong(key, $"is '{text}'; it must be a path such as {standard}, or {Off}."),
    };
}
