using System.Text;
using Microsoft.Net.Http.Headers;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>Serves <c>/docs</c>, which shows <c>/openapi.json</c> with the bundled Swagger UI.</summary>
internal static class DocsRoutes
{
    /// <summary>
    /// The page loads only its own files and calls only its own API; nothing leaves the machine. Swagger UI draws icons from
    /// <c>data:</c> URLs and sets styles on its elements.
    /// </summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>Adds Swagger UI in front of the routes.</summary>
    public static void UseDocs(this IApplicationBuilder app, ApiOptions options)
    {
        if (options.DocsPath is not { } path) return;
        app.UseWhen(context => context.Request.Path.StartsWithSegments(path, StringComparison.OrdinalIgnoreCase), docs =>
        {
            docs.Use((context, next) =>
            {
                context.Response.Headers[HeaderNames.ContentSecurityPolicy] = Policy;
                return next(context);
            });
            docs.UseSwaggerUI(page =>
            {
                page.RoutePrefix = path[1..];
                page.DocumentTitle = options.Title;
                page.SwaggerEndpoint(FromPage(path, options.DocumentPath), options.Title);
                var template = page.IndexStream;
                page.IndexStream = () => WithWayBack(template(), FromPage(path, "/"));
                page.EnableDeepLinking();
                page.DisplayRequestDuration();
            });
        });
    }

    /// <summary>Puts a link to the dashboard above Swagger UI, which has no option for one.</summary>
    private static MemoryStream WithWayBack(Stream template, string dashboard)
    {
        using var reader = new StreamReader(template);
        var link = $"""
            <nav aria-label="Dashboard" style="padding: 12px 20px; background: #1b1b1b; font: 600 16px system-ui, sans-serif">
              <a href="{dashboard}" style="color: #fff">&larr; Back to the dashboard</a>
            </nav>
            """;
        return new(Encoding.UTF8.GetBytes(reader.ReadToEnd().Replace("<body>", $"<body>{link}", StringComparison.Ordinal)));
    }

    /// <summary>Returns a path relative to the folder of the page, so that it is valid behind any proxy.</summary>
    private static string FromPage(string page, string path) =>
        string.Concat(Enumerable.Repeat("../", page.Count(c => c == '/'))) + path[1..];
}
