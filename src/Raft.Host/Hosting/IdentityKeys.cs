using Akka.Configuration;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>
/// The keys that say who a node and its peers are. Addresses and the data folder depend on them, so where a file has one, it is
/// read like its variable.
/// </summary>
/// <param name="files">The files in <c>hocon/</c>.</param>
internal sealed class IdentityKeys(Config files)
{
    private const string NodeId = "raft.node-id";
    private const string Members = "raft.members";
    private const string Expect = "raft.bootstrap-expect";

    public static IReadOnlyList<string> All { get; } = [NodeId, Members, Expect];

    /// <summary>Returns the variables, and the values of the files for those that are not set.</summary>
    /// <param name="variables">The variables of the process.</param>
    /// <param name="dataFolder">The data folder.</param>
    public Variables Complete(Variables variables, string dataFolder)
    {
        var values = new Dictionary<string, string?>();
        if (variables[RaftKeys.VariableOf(Members)] is null && variables[RaftKeys.VariableOf(Expect)] is null)
        {
            values[RaftKeys.VariableOf(Members)] = Text(Members);
            values[RaftKeys.VariableOf(Expect)] = Text(Expect) is "0" ? null : Text(Expect);
        }

        if (variables[RaftKeys.VariableOf(NodeId)] is null && Text(NodeId) is { } name)
        {
            // Earlier releases ignored the key, so the data may belong to nodes with other names.
            if (DataFolder.OwnersOf(dataFolder).FirstOrDefault(owner => owner != name) is { } other)
                variables.Warn($"Ignoring {NodeId} = {name} in hocon/, because {dataFolder} has the data of {other}.");
            else
                values[RaftKeys.VariableOf(NodeId)] = name;
        }

        return variables.WithDefaults(values);
    }

    private string? Text(string key) =>
        (files.GetStringList(key) is { Count: > 0 } list ? string.Join(',', list) : files.GetString(key)) is { Length: > 0 } text
            ? text
            : null;
}
