namespace Raft.ReplicatedActors.Protocol;

/// <summary>Limits the errors that are kept for operators.</summary>
internal static class ErrorTexts
{
    private const int MaxLength = 1000;

    public static string Shortened(string error, int max = MaxLength) => error.Length <= max
        ? error
        : error[..(char.IsHighSurrogate(error[max - 1]) ? max - 1 : max)] + "…";
}
