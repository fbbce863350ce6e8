using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Serialization;

/// <summary>The serializer and the deserializer of one type. Typed producers and workers of a host look it up as a
/// service.</summary>
/// <param name="resolve">Creates the serializer for the keys (true) or the values (false) of a topic, for example
/// after it has registered a schema. The headers are added to each record.</param>
public sealed class Serde<T>(
    Func<string, bool, Task<(ISerializer<T> Serializer, IReadOnlyList<RecordHeader> Headers)>> resolve,
    IAsyncDeserializer<T> deserializer)
{
    /// <summary>Creates a serde that uses the same serializer for every topic.</summary>
    public Serde(ISerializer<T> serializer, IDeserializer<T> deserializer)
        : this(
            (_, _) => Task.FromResult<(ISerializer<T>, IReadOnlyList<RecordHeader>)>((serializer, [])),
            new SyncDeserializerAdapter<T>(deserializer))
    {
    }

    public IAsyncDeserializer<T> Deserializer => deserializer;

    internal Task<(ISerializer<T> Serializer, IReadOnlyList<RecordHeader> Headers)> ResolveAsync(
        string topic, bool isKey) => resolve(topic, isKey);
}
