using Raft.Host.Rendering;

namespace Raft.Host.Watch;

/// <summary>
/// The alternate screen of the terminal. Disposing it restores the normal screen. Each frame is written in one piece over the
/// previous one, so that nothing flickers.
/// </summary>
internal sealed class WatchScreen : IDisposable
{
    private const string Escape = "\u001b[";
    private const string OtherScreen = Escape + "?1049h" + Escape + "?25l";
    private const string UsualScreen = Escape + "?25h" + Escape + "?1049l";
    private const string BeginFrame = Escape + "?2026h" + Escape + "H";
    private const string EndFrame = Escape + "J" + Escape + "?2026l";
    private const string EndOfLine = Escape + "0m" + Escape + "K";

    private readonly TextWriter _output;
    private readonly bool _hasColours = Terminal.HasColours;

    /// <summary>Switches to the alternate screen.</summary>
    public WatchScreen(TextWriter output)
    {
        _output = output;
        Write(OtherScreen);
    }

    /// <summary>Draws a frame over the previous one.</summary>
    public void Draw(IReadOnlyList<WatchLine> lines) => Write(BeginFrame + string.Join("\r\n", lines.Select(TextOf)) + EndFrame);

    /// <summary>Restores the normal screen.</summary>
    public void Dispose() => Write(UsualScreen);

    private static string ColourOf(Tone tone) => tone switch
    {
        Tone.Good => "32",
        Tone.Warning => "33",
        Tone.Bad => "31",
        Tone.Faint => "90",
        _ => "0",
    };

    private string TextOf(WatchLine line) => (_hasColours ? $"{Escape}{ColourOf(line.Tone)}m" : "") + line.Text + EndOfLine;

    private void Write(string text)
    {
        _output.Write(text);
        _output.Flush();
    }
}
