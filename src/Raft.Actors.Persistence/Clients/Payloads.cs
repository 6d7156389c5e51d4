using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Serializers = Akka.Serialization.Serialization;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Turns events and snapshots into bytes by Akka.NET's serializers, and moves large ones in parts.</summary>
internal static class Payloads
{
    /// <exception cref="ArgumentException">The object is too large.</exception>
    public static Payload Serialize(ExtendedActorSystem system, object value) => Serializers.WithTransport(system, () =>
    {
        var serializer = system.Serialization.FindSerializerFor(value);
        var bytes = serializer.ToBinary(value);
        if (bytes.Length > Limits.Payload) RequireAtMost(Limits.Payload, bytes.Length, $"The serialized {value.GetType().Name}");
        return new Payload
        {
            Serializer = serializer.Identifier,
            Manifest = Serializers.ManifestFor(serializer, value) ?? "",
            Data = UnsafeByteOperations.UnsafeWrap(bytes),
        };
    });

    /// <exception cref="ArgumentException">The size exceeds the limit.</exception>
    public static void RequireAtMost(int limit, long bytes, string what)
    {
        if (bytes > limit) throw new ArgumentException($"{what} has {bytes} bytes; the Raft journal stores at most {limit}.");
    }

    /// <returns>Null if the parts were deleted meanwhile.</returns>
    public static async ValueTask<object?> LoadAsync(
        this GroupClient group, ExtendedActorSystem system, Payload payload, CancellationToken cancellationToken)
    {
        var bytes = payload.Upload is { } upload
            ? await DownloadAsync(group, upload, cancellationToken).ConfigureAwait(false)
            : payload.Data.ToByteArray();
        return bytes is null ? null : system.Serialization.Deserialize(bytes, payload.Serializer, payload.Manifest);
    }

    /// <summary>Replaces the bytes of a large payload by their upload.</summary>
    public static async ValueTask ShrinkAsync(this GroupClient group, Payload payload, CancellationToken cancellationToken)
    {
        if (payload.Data.Length <= Limits.Part) return;
        payload.Upload = await group.UploadAsync(payload.Data.Memory, cancellationToken).ConfigureAwait(false);
        payload.Data = ByteString.Empty;
    }

    /// <summary>Sends one part at a time, so that other actors' writes get their turns.</summary>
    public static async Task<Upload> UploadAsync(this GroupClient group, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        var upload = new Upload { Id = Guid.NewGuid().ToString("N") };
        for (var offset = 0; offset < bytes.Length; offset += Limits.Part)
        {
            var data = UnsafeByteOperations.UnsafeWrap(bytes.Slice(offset, Math.Min(Limits.Part, bytes.Length - offset)));
            var part = new Part { Upload = upload.Id, Number = ++upload.Parts, Data = data };
            GroupClient.Require(await group.SendAsync(new Operation { Part = part }, token).ConfigureAwait(false));
        }

        return upload;
    }

    private static async Task<byte[]?> DownloadAsync(GroupClient group, Upload upload, CancellationToken cancellationToken)
    {
        using var bytes = new MemoryStream();
        for (var number = 1; number <= upload.Parts; number++)
        {
            var request = new Request { Part = new Part { Upload = upload.Id, Number = number } };
            if ((await group.AskAsync(request, cancellationToken).ConfigureAwait(false)).Rows is not [var part]) return null;
            part.Body.WriteTo(bytes);
        }

        return bytes.ToArray();
    }
}
