using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Raft.Actors.Archives;
using Raft.Actors.Configuration;

namespace Raft.Actors.AzureBlobs;

/// <summary>Keeps backups in Azure Blob Storage, as block blobs.</summary>
public sealed partial class AzureBlobBackupStore : IBackupStore
{
    private const int MaxBlocks = 50_000;
    private const int PageSize = 1000;

    private readonly BlobContainerClient _container;
    private readonly string _prefix;
    private readonly StoreCalls _calls;

    /// <summary>Creates a store for <see cref="RaftBackupOptions.Store"/>, without contacting the server.</summary>
    /// <param name="container">Your client of a container that exists.</param>
    /// <param name="prefix">The folder in the container; empty for its top.</param>
    /// <exception cref="RaftConfigurationException">The container's name or the prefix is wrong.</exception>
    public AzureBlobBackupStore(BlobContainerClient container, string prefix)
    {
        ArgumentNullException.ThrowIfNull(container);
        ArgumentNullException.ThrowIfNull(prefix);
        if (StoreNames.ProblemOf(container.Name, prefix) is { } problem) throw new RaftConfigurationException(problem);
        if (!ContainerName().IsMatch(container.Name))
            throw new RaftConfigurationException(
                "The container of the backups needs a name of lower-case letters and digits, with single dashes between them.");
        (_container, _prefix) = (container, StoreNames.Prefix(prefix));
        Address = $"azblob://{container.Name}/{prefix}".TrimEnd('/');
        _calls = new StoreCalls(Address);
    }

    /// <inheritdoc/>
    public string Address { get; }

    private static BlobRequestConditions IfAbsent => new() { IfNoneMatch = ETag.All };

    /// <inheritdoc/>
    public Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken)
    {
        var blob = BlobOf(name);
        return _calls.RunAsync(() => UploadAsync(blob, content, length, cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken)
    {
        var blob = BlobOf(name);
        return _calls.RunAsync(() => DownloadAsync(blob, cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<BackupObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new GetBlobsByHierarchyOptions { Prefix = _prefix + StoreNames.CheckedFolder(folder), Delimiter = "/" };
        var pages = _container.GetBlobsByHierarchyAsync(options, cancellationToken)
            .AsPages(pageSizeHint: PageSize).GetAsyncEnumerator(cancellationToken);
        await using var ending = pages.ConfigureAwait(false);
        while (await _calls.RunAsync(() => pages.MoveNextAsync().AsTask(), cancellationToken).ConfigureAwait(false))
        {
            foreach (var found in pages.Current.Values.Where(item => item.IsBlob))
            {
                var name = found.Blob.Name[_prefix.Length..];
                if (StoreNames.IsName(name)) yield return new BackupObject(name, found.Blob.Properties.ContentLength ?? 0);
            }
        }
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        var blob = BlobOf(name);
        return _calls.RunAsync(() => TryDeleteAsync(blob, cancellationToken), cancellationToken);
    }

    [GeneratedRegex(@"\A[a-z0-9]+(-[a-z0-9]+)*\z")]
    private static partial Regex ContainerName();

    private static bool IsImmutable(RequestFailedException e) =>
        e.ErrorCode is "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold";

    private static async Task<bool> TryDeleteAsync(BlockBlobClient blob, CancellationToken stop)
    {
        try
        {
            return await blob.DeleteIfExistsAsync(cancellationToken: stop).ConfigureAwait(false);
        }
        catch (RequestFailedException e) when (IsImmutable(e))
        {
            return false;
        }
    }

    private static async Task<bool> UploadAsync(BlockBlobClient blob, Stream content, long length, CancellationToken stop)
    {
        var size = UploadParts.SizeFor(length, MaxBlocks);
        var parts = UploadParts.ReadAsync(content, length, size, stop);
        try
        {
            await (length <= size ? PutAsync(blob, parts, stop) : PutInBlocksAsync(blob, parts, stop)).ConfigureAwait(false);
            return true;
        }
        catch (RequestFailedException e) when (e.ErrorCode is "BlobAlreadyExists" or "ConditionNotMet" || IsImmutable(e))
        {
            return false;
        }
    }

    private static async Task PutAsync(BlockBlobClient blob, IAsyncEnumerable<ArraySegment<byte>> parts, CancellationToken stop)
    {
        var whole = await parts.SingleAsync(stop).ConfigureAwait(false);
        try
        {
            await blob.UploadAsync(whole.AsStream(), new BlobUploadOptions { Conditions = IfAbsent }, stop).ConfigureAwait(false);
        }
        catch (RequestFailedException e) when (e.ErrorCode == "BlobAlreadyExists")
        {
            // Azurite takes the blocks of a failed upload for a blob here, but not when blocks are committed.
            if (await blob.ExistsAsync(stop).ConfigureAwait(false)) throw;
            await PutInBlocksAsync(blob, AsyncEnumerable.Repeat(whole, whole.Count == 0 ? 0 : 1), stop).ConfigureAwait(false);
        }
    }

    /// <summary>Azure has no call that aborts an upload. It drops uncommitted blocks after a week.</summary>
    private static async Task PutInBlocksAsync(
        BlockBlobClient blob, IAsyncEnumerable<ArraySegment<byte>> parts, CancellationToken stop)
    {
        List<string> blocks = [];
        await foreach (var part in parts.ConfigureAwait(false))
        {
            // Two writers of one name share its uncommitted blocks, so numbered ids would mix their contents.
            blocks.Add(Convert.ToBase64String(Guid.NewGuid().ToByteArray()));
            await blob.StageBlockAsync(blocks[^1], part.AsStream(), options: null, stop).ConfigureAwait(false);
        }

        await blob.CommitBlockListAsync(blocks, new CommitBlockListOptions { Conditions = IfAbsent }, stop).ConfigureAwait(false);
    }

    private BlockBlobClient BlobOf(string name) => _container.GetBlockBlobClient(_prefix + StoreNames.Checked(name));

    private async Task<Stream?> DownloadAsync(BlockBlobClient blob, CancellationToken stop)
    {
        try
        {
            return _calls.Guard((await blob.DownloadStreamingAsync(options: null, stop).ConfigureAwait(false)).Value.Content);
        }
        catch (RequestFailedException e) when (e.ErrorCode == "BlobNotFound")
        {
            return null;
        }
    }
}
