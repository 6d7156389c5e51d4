using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>What a rule checks, which makes its findings. They are about the whole cluster unless a node is named.</summary>
internal sealed class Topic(string subject, NodeId? node = null)
{
    public Topic About(NodeId? one) => new(subject, one);

    public Finding Ok(string what) => Report(Severity.Ok, what);

    public Finding Note(string what, string? advice = null) => Report(Severity.Note, what, advice);

    public Finding Warning(string what, string advice) => Report(Severity.Warning, what, advice);

    public Finding Problem(string what, string advice) => Report(Severity.Problem, what, advice);

    public Finding Report(Severity severity, string what, string? advice = null) => new(severity, subject, node, what, advice);
}
