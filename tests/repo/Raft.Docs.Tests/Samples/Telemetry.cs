using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Raft.Docs.Tests.Samples;

/// <summary>How docs/observe.md and docs/metrics.md export the telemetry of a service.</summary>
internal static class Telemetry
{
    public static void Push(WebApplicationBuilder builder)
    {
        builder.Services.AddOpenTelemetry().UseOtlpExporter();
    }

    public static void Scrape(WebApplicationBuilder builder)
    {
        builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());
        var app = builder.Build();
        app.MapPrometheusScrapingEndpoint();
    }
}
