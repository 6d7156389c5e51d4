namespace Raft.Actors.Storage;

/// <summary>Work on files that the process can do without, so a failing disk or a missing right is no error.</summary>
internal static class BestEffort
{
    /// <summary>Does the work, up to the first operation that the file system refuses.</summary>
    /// <returns>Whether all of it was done.</returns>
    public static bool OnDisk(Action work)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Returns the result of the work, or <paramref name="otherwise"/> if the file system refuses it.</summary>
    public static T OnDisk<T>(Func<T> work, T otherwise)
    {
        var result = otherwise;
        OnDisk(() => result = work());
        return result;
    }
}
