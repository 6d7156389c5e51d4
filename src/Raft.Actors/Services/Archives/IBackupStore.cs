namespace Raft.Actors.Archives;

/// <summary>
/// Keeps the objects of automatic backups: a folder, or a prefix in a bucket. Names are relative to that, and consist of ASCII
/// letters, digits, dots, dashes, underscores and slashes. What was created or deleted shows in all later calls. Thread-safe.
/// </summary>
/// <remarks>A failure is an <see cref="IOException"/> whose message has no credentials.</remarks>
public interface IBackupStore
{
    /// <summary>The address for logs and operators, without credentials.</summary>
    string Address { get; }

    /// <summary>Creates an object durably, whole or not at all. Of two calls for one name, at most one creates it.</summary>
    /// <param name="name">The object's name.</param>
    /// <param name="content">Its bytes. They can be read once, and only asynchronously.</param>
    /// <param name="length">Their number.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <returns>False if the object exists; it is then unchanged.</returns>
    Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken);

    /// <summary>Opens an object; the result is null if it does not exist.</summary>
    /// <param name="name">The object's name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken);

    /// <summary>Lists the objects in one folder, in the ordinal order of their names.</summary>
    /// <param name="folder">The start of their names. It ends with their last slash.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    IAsyncEnumerable<BackupObject> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes an object, if it exists and no retention rule of the storage protects it.</summary>
    /// <param name="name">The object's name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}

/// <summary>A store that reads a whole folder before it lists the first name. Its progress tells slow from stuck.</summary>
internal interface ISortingStore
{
    long NamesRead { get; }
}

/// <summary>An object in an <see cref="IBackupStore"/>.</summary>
/// <param name="Name">Its name, with its folder.</param>
/// <param name="Length">Its size in bytes.</param>
public readonly record struct BackupObject(string Name, long Length);
