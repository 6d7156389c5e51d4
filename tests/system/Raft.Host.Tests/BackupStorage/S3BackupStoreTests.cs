using Amazon.S3;
using Amazon.S3.Model;
using Raft.Actors.Archives;
using Raft.Actors.S3;
using Xunit;

namespace Raft.Host.Tests.BackupStorage;

[Trait(Lane.Name, Lane.Soak)]
[Collection(nameof(StorageServers))]
public sealed class S3BackupStoreTests(StorageServers servers)
    : BackupStoreContract($"s3://{StorageServers.Bucket}/{Guid.NewGuid():N}", part: 8 << 20, page: 1000)
{
    [Fact]
    public Task A_missing_bucket_is_an_error() => AssertFailsAsync("s3://missing", "does not exist");

    [Fact]
    public async Task A_users_client_reaches_the_same_objects()
    {
        using var client = servers.NewS3Client();
        using var content = new MemoryStream(new byte[9 << 20]);
        var own = new S3BackupStore(client, StorageServers.Bucket, Path.GetFileName(Store.Address));

        Assert.True(await own.CreateAsync("a/b", content, content.Length, default));

        Assert.Single(await ListAsync("a/"));
    }

    [Fact]
    public async Task With_Object_Lock_a_node_can_only_hide_an_object_and_removing_the_marker_brings_it_back()
    {
        const string Locked = "locked";
        using var client = servers.NewS3Client();
        await client.PutBucketAsync(new PutBucketRequest { BucketName = Locked, ObjectLockEnabledForBucket = true });
        var rule = new ObjectLockRule { DefaultRetention = new() { Mode = ObjectLockRetentionMode.Compliance, Days = 1 } };
        await client.PutObjectLockConfigurationAsync(new()
        {
            BucketName = Locked,
            ObjectLockConfiguration = new() { ObjectLockEnabled = ObjectLockEnabled.Enabled, Rule = rule },
        });
        var bucket = RaftArchive.BucketOf(new() { To = $"s3://{Locked}" });
        Assert.True(await bucket.CreateAsync("a/b", [new byte[9 << 20]], default));
        Assert.False(await bucket.CreateAsync("a/b", [new byte[1]], default));

        await bucket.DeleteAsync("a/b", default);

        Assert.False(await bucket.HasAsync("a/b", default));
        var versions = (await client.ListVersionsAsync(Locked)).Versions.ToDictionary(one => one.IsDeleteMarker == true);
        await Assert.ThrowsAsync<AmazonS3Exception>(() => client.DeleteObjectAsync(Locked, "a/b", versions[false].VersionId));
        await client.DeleteObjectAsync(Locked, "a/b", versions[true].VersionId);
        Assert.Equal([new BackupObject("a/b", 9 << 20)], await bucket.ListAsync("a/", default).ToListAsync());
    }

    protected override async Task AssertNoLeftoversAsync()
    {
        using var client = servers.NewS3Client();
        Assert.Empty((await client.ListMultipartUploadsAsync(StorageServers.Bucket)).MultipartUploads ?? []);
    }
}
