using Raft.Mutants.Catalogues;
using Raft.Mutants.Judging;

namespace Raft.Mutants;

/// <summary>Prints a line for each verdict, and the totals.</summary>
internal sealed class Report(TextWriter output)
{
    private int _passed;
    private int _unrecorded;

    public int Failed { get; private set; }

    public void Add(Mutant mutant, Verdict verdict, TimeSpan? took, bool isRecorded)
    {
        if (verdict.Passed) _passed++;
        else Failed++;
        if (verdict.NewSeed is not null && !isRecorded) _unrecorded++;
        var time = took is { } span ? $"{span.TotalSeconds:F1} s" : "in an earlier run";
        output.WriteLine($"{(verdict.Passed ? "ok" : "FAILED")} {mutant.Name}: {verdict.Text}; {time}");
    }

    public void End()
    {
        if (_unrecorded > 0)
            output.WriteLine($"Seeds had to be searched for {_unrecorded} of them. --record writes those into the catalogue.");
        output.WriteLine($"{_passed} passed, {Failed} failed");
    }
}
