using System.Net;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Raft.Actors.Archives;

namespace Raft.Actors.S3;

/// <summary>Creates one object, unless it exists. It avoids chunked signatures, which not all servers understand.</summary>
internal sealed class S3Upload(IAmazonS3 client, string bucket, string key)
{
    private const int MaxParts = 10_000;

    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A conflict (409) stays a failure, because it does not say that the object exists.</summary>
    public async Task<bool> RunAsync(Stream content, long length, CancellationToken stop)
    {
        var size = UploadParts.SizeFor(length, MaxParts);
        var parts = UploadParts.ReadAsync(content, length, size, stop);
        try
        {
            await (length <= size ? PutAsync(parts, stop) : PutInPartsAsync(parts, stop)).ConfigureAwait(false);
            return true;
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
    }

    /// <summary>A bucket with Object Lock needs a checksum, and all servers know this one.</summary>
#pragma warning disable CA5351 // The protocol prescribes it, and it protects no secret.
    private static string DigestOf(ArraySegment<byte> part) => Convert.ToBase64String(MD5.HashData(part));
#pragma warning restore CA5351

    private async Task PutAsync(IAsyncEnumerable<ArraySegment<byte>> parts, CancellationToken stop)
    {
        var request = new PutObjectRequest { BucketName = bucket, Key = key, IfNoneMatch = "*", UseChunkEncoding = false };
        var whole = await parts.SingleAsync(stop).ConfigureAwait(false);
        (request.InputStream, request.MD5Digest) = (whole.AsStream(), DigestOf(whole));
        await client.PutObjectAsync(request, stop).ConfigureAwait(false);
    }

    private async Task PutInPartsAsync(IAsyncEnumerable<ArraySegment<byte>> parts, CancellationToken stop)
    {
        var upload = (await client.InitiateMultipartUploadAsync(bucket, key, stop).ConfigureAwait(false)).UploadId;
        try
        {
            var end = new CompleteMultipartUploadRequest { BucketName = bucket, Key = key, UploadId = upload, IfNoneMatch = "*" };
            end.PartETags = [];
            await foreach (var part in parts.ConfigureAwait(false))
                end.PartETags.Add(await PutPartAsync(upload, end.PartETags.Count + 1, part, stop).ConfigureAwait(false));
            await client.CompleteMultipartUploadAsync(end, stop).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // S3 charges for the parts until then.
            await AbortAsync(upload).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task<PartETag> PutPartAsync(string upload, int number, ArraySegment<byte> part, CancellationToken stop)
    {
        var request = new UploadPartRequest
        {
            BucketName = bucket,
            Key = key,
            UploadId = upload,
            PartNumber = number,
            PartSize = part.Count,
            InputStream = part.AsStream(),
            MD5Digest = DigestOf(part),
            UseChunkEncoding = false,
        };
        return new PartETag(number, (await client.UploadPartAsync(request, stop).ConfigureAwait(false)).ETag);
    }

    private async Task AbortAsync(string upload)
    {
        using var timeout = new CancellationTokenSource(AbortTimeout);
        await client.AbortMultipartUploadAsync(bucket, key, upload, timeout.Token).ConfigureAwait(false);
    }
}
