using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Producer;

/// <summary>The final result of a batch.</summary>
/// <param name="BaseOffset">Offset of the first record; -1 with acks=0.</param>
/// <param name="LogAppendTimeMs">-1 unless the topic uses LogAppendTime.</param>
internal readonly record struct BatchResult(ErrorCode Error, string? Message, long BaseOffset, long LogAppendTimeMs)
{
    /// <summary>The index, in the caller's original batch, that corresponds to <see cref="BaseOffset"/>. A record's
    /// offset is that offset plus its index minus this value. It is above 0 only in a split batch.</summary>
    public int FirstIndex { get; init; }

    /// <summary>The result of each record, if the batch was split. It overrides the other properties.</summary>
    public BatchResult[]? ByRecord { get; init; }

    public RecordMetadata MetadataOf(TopicPartition partition, int index)
    {
        ref readonly BatchResult own = ref Of(index);
        return new(partition, own.BaseOffset < 0 ? -1 : own.BaseOffset + index - own.FirstIndex, own.LogAppendTimeMs);
    }

    public bool IsAcknowledged(int index) => Of(index).Error == ErrorCode.None;

    /// <summary>Returns null if the record is acknowledged.</summary>
    public KafkaException? ErrorOf(int index) => IsAcknowledged(index) ? null : new(Of(index).Error, Of(index).Message);

    [UnscopedRef]
    private ref readonly BatchResult Of(int index) => ref ByRecord is null ? ref this : ref ByRecord[index];
}
