using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Hosting.Logging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Reporting;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Raft.Hosting;

/// <summary>
/// Gives the lines of Raft's classes categories below <c>Raft</c>. Akka.Hosting's logger has one category for all lines, and no
/// way to change it but its factory.
/// </summary>
internal sealed class RaftLogger : FilteredLogger
{
    private const string Former = "Akka.Actor.ActorSystem";

    /// <summary>The category for each beginning of a namespace. The first that fits counts.</summary>
    private static readonly (string Namespace, string Category)[] Categories =
    [
        ("Raft.Actors.Remote", "Raft.Network"), ("Raft.Actors.Sql", "Raft.Journal"), ("Raft.Actors.Postgres", "Raft.Journal"),
        ("Raft.Actors.Persistence", "Raft.Persistence"), ("Raft.Actors.Lease", "Raft.Lease"),
        ("Raft.Actors.Placement", "Raft.Placement"), ("Raft.Actors.", "Raft.Node"), ("Raft.ReplicatedActors", "Raft.Node"),
    ];

    [ThreadStatic]
    private static string? _category;

    /// <summary>Takes the place of Akka.Hosting's logger, if the ActorSystem has that.</summary>
    public static void AddTo(AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        var loggers = akka.Configuration.GetOrElse(Config.Empty).GetStringList("akka.loggers", []);
        static bool IsOfHosting(string logger) =>
            Type.GetType(logger) is { } type && (type == typeof(LoggerFactoryLogger) || type == typeof(FilteredLogger));
        if (!loggers.Any(IsOfHosting)) return;
        var given = akka.Setups.OfType<LoggerFactorySetup>().FirstOrDefault();
        if (given is not null) akka.Setups.Remove(given);
        akka.Setups.Add(
            new LoggerFactorySetup(new Factory(given?.LoggerFactory ?? services.GetRequiredService<ILoggerFactory>())));
        var replaced =
            loggers.Select(one => HoconText.Quoted(IsOfHosting(one) ? typeof(RaftLogger).AssemblyQualifiedName! : one));
        akka.AddHocon($"akka.loggers = [{string.Join(',', replaced)}]", HoconAddMode.Prepend);
    }

    /// <summary>A level for the former category goes on applying, unless a rule for <c>Raft</c> says otherwise.</summary>
    public static void KeepFormerLevels(IServiceCollection services) => services.PostConfigure<LoggerFilterOptions>(options =>
    {
        static bool Covers(LoggerFilterRule rule, string category) => rule.CategoryName is { Length: > 0 } name
            && category.StartsWith(name.TrimEnd('*'), StringComparison.OrdinalIgnoreCase) && name != "*";
        LoggerFilterRule[] given = [.. options.Rules];
        var added =
            from rule in given.Where(rule => Covers(rule, Former)).OrderBy(rule => rule.CategoryName!.Length)
            from category in Categories.Select(one => one.Category).Distinct()
            where !given.Any(own => own.ProviderName == rule.ProviderName && Covers(own, category))
            select new LoggerFilterRule(rule.ProviderName, category, rule.LogLevel, rule.Filter);
        foreach (var rule in added) options.Rules.Add(rule);
    });

    protected override void Log(LogEvent log, ActorPath path)
    {
        var source = log.LogClass?.Namespace + ".";
        _category = Array.Find(Categories, one => source.StartsWith(one.Namespace, StringComparison.Ordinal)).Category;
        base.Log(log, path);
        _category = null;
    }

    private sealed class Factory(ILoggerFactory loggers) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => new Router(loggers, categoryName);

        public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

        public void Dispose()
        {
            // The application owns its factory.
        }
    }

    private sealed class Router(ILoggerFactory loggers, string standard) : ILogger
    {
        private readonly Dictionary<string, ILogger> _created = Categories.Select(one => one.Category).Append(standard).Distinct()
            .ToDictionary(category => category, loggers.CreateLogger);

        private ILogger Current => _created[_category ?? standard];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => Current.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => Current.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Current.Log(logLevel, eventId, state, exception, formatter);
    }
}
