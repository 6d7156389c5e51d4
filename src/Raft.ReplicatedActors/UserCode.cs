namespace Raft.ReplicatedActors;

/// <summary>Runs the program's constructors, converters and codecs, which may throw anything.</summary>
internal static class UserCode
{
    /// <summary>Returns the default if the code throws.</summary>
    public static T? OrDefault<T>(Func<T> code)
    {
        try
        {
            return code();
        }
        catch (Exception)
        {
            return default;
        }
    }

    public static bool Succeeds(Action code) => OrDefault(() =>
    {
        code();
        return true;
    });
}
