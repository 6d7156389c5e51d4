using System.Net;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using Raft.Actors.AzureBlobs;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Host.Tests.BackupStorage;

/// <summary>Rules from Azure's documentation that Azurite does not have.</summary>
public sealed class AzureRulesTests
{
    [Theory]
    [InlineData("Shop")]
    [InlineData("my_shop")]
    [InlineData("my.shop")]
    [InlineData("my--shop")]
    [InlineData("shop-")]
    public void A_name_that_no_container_can_have_is_refused(string name) => Assert.Throws<RaftConfigurationException>(
        () => new AzureBlobBackupStore(new BlobContainerClient(new Uri($"https://shop.invalid/{name}")), prefix: ""));

    [Theory]
    [InlineData("BlobImmutableDueToPolicy")]
    [InlineData("BlobImmutableDueToLegalHold")]
    public async Task An_immutable_blob_exists_for_a_write_and_fails_no_deletion(string code)
    {
        using var transport = new HttpClientTransport(new Refusing(code));
        var container = new BlobContainerClient(new Uri("https://shop.invalid/backups"), new() { Transport = transport });
        var store = new AzureBlobBackupStore(container, prefix: "");
        using var content = new MemoryStream([1]);

        await store.DeleteAsync("a/b", default);

        Assert.False(await store.CreateAsync("a/b", content, content.Length, default));
    }

    private sealed class Refusing(string code) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.Conflict) { Headers = { { "x-ms-error-code", code } } });
    }
}
