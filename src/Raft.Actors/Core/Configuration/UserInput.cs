namespace Raft.Actors.Configuration;

/// <summary>Reads what people have written. A parser knows what is wrong with it, and its caller where it came from.</summary>
internal static class UserInput
{
    /// <summary>Returns the parser's result, or throws what <paramref name="refusal"/> makes of its error.</summary>
    public static T Parse<T>(Func<T> parse, Func<FormatException, Exception> refusal)
    {
        try
        {
            return parse();
        }
        catch (FormatException e)
        {
            throw refusal(e);
        }
    }
}
