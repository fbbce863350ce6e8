namespace KRaftSharp.Client.Serialization;

/// <summary>Calls a synchronous deserializer through the asynchronous interface.</summary>
internal sealed class SyncDeserializerAdapter<T>(IDeserializer<T> inner) : IAsyncDeserializer<T>
{
    public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte>? bytes, CancellationToken cancellation) =>
        ValueTask.FromResult(inner.Deserialize(bytes.GetValueOrDefault().Span, bytes is null));
}
