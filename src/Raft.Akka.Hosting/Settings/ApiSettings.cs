using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;

namespace Raft.Hosting.Settings;

/// <summary>The section <c>Raft:Api</c>: what a web application maps for operators.</summary>
internal sealed class ApiSettings
{
    private const string Off = "off";

    public ApiSettings(SectionReader read)
    {
        (Path, HealthPath) = (PathOf(read, "Api:Path", "/raft"), PathOf(read, "Api:HealthPath", "/health"));
        (Token, Hosts) = (read.Text("Api:Token"), [.. read.List("Api:Hosts").SelectMany(text => HostsIn(read, text))]);
        RequireTokens = read.Flag("Api:RequireTokens") ?? true;

        // Whoever can read a created token can also change the data beside it.
        AllowChanges = read.Flag("Api:AllowChanges") ?? RequireTokens;
        if (read.Text("Api:CreateToken") is not null)
            throw read.Wrong("Api:CreateToken", "is no longer a setting, because a missing token is always created; remove it.");
        IssueTokens = read.Flag("Api:IssueTokens") ?? false;
    }

    /// <summary>The path of the dashboard and the API; null for none.</summary>
    public string? Path { get; }

    /// <summary>The path before <c>/live</c> and <c>/ready</c>; null for none.</summary>
    public string? HealthPath { get; }

    public string? Token { get; }

    public bool RequireTokens { get; }

    public IReadOnlyList<string> Hosts { get; }

    public bool AllowChanges { get; }

    public bool IssueTokens { get; }

    /// <exception cref="RaftConfigurationException">The token is too weak, or would be ignored.</exception>
    public void Check(SectionReader read)
    {
        // The setter checks the token, which would otherwise fail only when the server starts.
        _ = new RaftEndpointOptions { Token = Token };
        if (Token is ['$' or '{', '{', .., '}'] or ['$' or '@', .., ')'] or ['#', '{', .., '#'] or ['%', .., '%']
            or ['<', .., '>'])
            throw read.Wrong("Api:Token", "is a placeholder that nothing has replaced. Give it a secret value.");
        if (!RequireTokens && (Token is not null || IssueTokens))
            throw read.Wrong(
                "Api:RequireTokens", $"is off, but Raft:Api:{(IssueTokens ? "IssueTokens" : "Token")} is set; remove one.");
    }

    /// <summary>A request's host is compared without scheme and port.</summary>
    private static IEnumerable<string> HostsIn(SectionReader read, string text) =>
        from part in text.Split([';', ' '], StringSplitOptions.RemoveEmptyEntries)
        let host = HostString.FromUriComponent(part.Split("://")[^1].TrimEnd('/')).Host
        select host == "*" || Uri.CheckHostName(host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host) != default
            ? host
            : throw read.Wrong("Api:Hosts", $"has '{part}'; use host names such as shop.example.com or *.example.com.");

    private static string? PathOf(SectionReader read, string key, string standard) => (read.Text(key) ?? standard) switch
    {
        var text when text.ToUpperInvariant() is "OFF" or "FALSE" or "NO" or "0" or "NONE" or "DISABLED" => null,
        var text when text.ToUpperInvariant() is "ON" or "TRUE" or "YES" or "1" => standard,
        var text when text.Trim('/') is { Length: > 0 } inner && !inner.Contains("//", StringComparison.Ordinal)
            && inner.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '-' or '_' or '.') => $"/{inner}",
        var text => throw read.Wrong(key, $"is '{text}'; it must be a path such as {standard}, or {Off}."),
    };
}
