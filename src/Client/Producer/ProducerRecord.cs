using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>One record to be sent. Its bytes are copied before the send returns.</summary>
public readonly record struct ProducerRecord
{
    public required string Topic { get; init; }

    /// <summary>The target partition. Default: null, which lets the partitioner choose.</summary>
    public int? Partition { get; init; }

    /// <summary>The key. A null array means no key, not an empty key.</summary>
    public ReadOnlyMemory<byte>? Key { get; init => field = RecordHeader.NullIfNoArray(value); }

    /// <summary>The value. Null or a null array is a tombstone in a compacted topic; an empty array is not.</summary>
    /// <remarks><c>ReadOnlyMemory&lt;byte&gt;.Empty</c> is a tombstone too, because .NET converts a null array to it.
    /// </remarks>
    public ReadOnlyMemory<byte>? Value { get; init => field = RecordHeader.NullIfNoArray(value); }

    /// <summary>The timestamp, in Unix milliseconds. Default: null, for the current time.</summary>
    public long? TimestampMs { get; init; }

    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    internal ReadOnlySpan<RecordHeader> HeaderSpan() => Headers switch
    {
        null => default,
        RecordHeader[] array => array,
        { } list => list.ToArray(),
    };
}
