namespace KRaftSharp.Protocol.Compression;

/// <summary>One compression format as Kafka uses it. Thread-safe; find one with <see cref="PayloadCodecs"/>.</summary>
public interface IPayloadCodec
{
    CompressionCodec Id { get; }

    /// <summary>The level used when none is configured (KIP-390).</summary>
    int DefaultLevel { get; }

    /// <summary>Appends the compressed form of <paramref name="source"/> to <paramref name="destination"/>.</summary>
    void Compress(ReadOnlySpan<byte> source, PooledBytes destination, int level);

    /// <summary>Creates a decoder for one payload. The caller disposes it.</summary>
    PayloadDecoder OpenDecoder();
}
