using Raft.Host.Tests.Postgres;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>A test of <see cref="JournalSuite"/>. On PostgreSQL it is reported as skipped if PostgreSQL is missing.</summary>
[XunitTestCaseDiscoverer("Raft.Host.Tests.Storage.Services.JournalFactDiscoverer", "Raft.Host.Tests")]
public sealed class JournalFactAttribute : FactAttribute;

/// <summary>An attribute does not know which subclass it runs for.</summary>
public sealed class JournalFactDiscoverer(IMessageSink sink) : FactDiscoverer(sink)
{
    protected override IXunitTestCase CreateTestCase(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        PostgresServer.Programs is null && testMethod.TestClass.Class.Name == typeof(PostgresJournalTests).FullName
            ? new XunitSkippedDataRowTestCase(
                DiagnosticMessageSink,
                discoveryOptions.MethodDisplayOrDefault(),
                discoveryOptions.MethodDisplayOptionsOrDefault(),
                testMethod,
                PostgresFactAttribute.Missing)
            : base.CreateTestCase(discoveryOptions, testMethod, factAttribute);
}
