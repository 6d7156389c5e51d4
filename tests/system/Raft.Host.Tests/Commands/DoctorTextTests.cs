using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Rendering;
using Xunit;

namespace Raft.Host.Tests.Commands;

public sealed class DoctorTextTests
{
    [Fact]
    public void Long_findings_and_advice_continue_in_their_column()
    {
        var finding = new FindingAnswer(
            "warning", "members", "n2", "n2 at 127.0.0.1:24052 does not respond to n1.", "Check that its process is running.");
        using var output = new StringWriter();

        DoctorText.Write(output, new DoctorAnswer("n1", "warning", [finding], []), width: 50);

        Assert.Equal(
            """
            As seen from n1:
            warning  members        n2 at 127.0.0.1:24052 does
                                    not respond to n1.
                                    → Check that its process
                                      is running.

            0 problems, 1 warning.

            """,
            output.ToString());
    }
}
