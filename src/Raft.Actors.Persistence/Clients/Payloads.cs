using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Tables;
using Serializers = Akka.Serialization.Serialization;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Turns events and snapshots into bytes by Akka.NET's serializers, and moves large ones in parts.</summary>
internal static class Payloads
{
    /// <summary>Returns the <c>serializer</c> of a plugin, without the "json" that Akka.Persistence adds.</summary>
    public static string? SerializerOf(ActorSystem system, string plugin) =>
        system.Settings.Config.GetString($"{plugin}.serializer") is { Length: > 0 } name ? name : null;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="value">The object, or the <see cref="Payload"/> that an import has read.</param>
    /// <param name="unbound">The serializer for types without a binding; null for that of <see cref="object"/>.</param>
    /// <exception cref="ArgumentException">The object is too large, or its manifest is not valid Unicode.</exception>
    public static Payload Serialize(ExtendedActorSystem system, object value, string? unbound)
    {
        var payload = value as Payload ?? Serializers.WithTransport(system, () =>
        {
            var serializer = system.Serialization.FindSerializerFor(value, unbound);
            return Of(serializer.Identifier, Serializers.ManifestFor(serializer, value), serializer.ToBinary(value));
        });
        if (payload.Data.Length > Limits.Payload)
            RequireAtMost(Limits.Payload, payload.Data.Length, $"The serialized {value.GetType().Name}");
        RequireUnicode(payload.Manifest, "The serializer's manifest");
        return payload;
    }

    public static Payload Of(int serializer, string? manifest, byte[] bytes) =>
        new() { Serializer = serializer, Manifest = manifest ?? "", Data = UnsafeByteOperations.UnsafeWrap(bytes) };

    /// <summary>UTF-8 would turn every lone surrogate into U+FFFD, and so different names into one.</summary>
    /// <exception cref="ArgumentException">The text has one.</exception>
    public static string RequireUnicode(string text, string what) => RowKey.IsValidText(text)
        ? text
        : throw new ArgumentException($"{what} is not valid Unicode: it has half of a surrogate pair.");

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
