using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>Tests that run alone, because the load of others could cause an election that they would notice.</summary>
[CollectionDefinition(nameof(ProcessTests), DisableParallelization = true)]
public sealed class ProcessTests;
