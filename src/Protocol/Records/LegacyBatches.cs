using System.Buffers.Binary;
using KRaftSharp.Protocol.Compression;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>Turns messages of the formats 0 and 1 into batches of format 2 with the same offsets, so that no other
/// code needs to know them. One message or wrapper becomes one batch.</summary>
public static class LegacyBatches
{
    /// <summary>The limit for a message, and for the content of a wrapper. It is above Kafka's default limit for a
    /// request.</summary>
    public const int MaxBytes = 256 << 20;

    private const int Lz4ChecksumAt = 6;

    /// <summary>Converts each message of format 0 or 1 to format 2. If there is none, it returns the same memory.
    /// </summary>
    /// <remarks>From a damaged or unreadable message on, the bytes stay as they are.</remarks>
    public static ReadOnlyMemory<byte> Upgrade(ReadOnlyMemory<byte> records)
    {
        if (!AreIn(records.Span))
        {
            return records;
        }

        using PooledBytes upgraded = new(records.Length);
        int done = 0;
        for (RecordBatchSplitter frames = new(records.Span); frames.MoveNext(); done = frames.BytesUsed)
        {
            if (!LegacyMessage.TryParse(frames.Current, out LegacyMessage message))
            {
                upgraded.Write(frames.Current);
            }
            else if (LegacyMessage.IsCrcValid(frames.Current) && Convert(message, message.Compression) is { } batch)
            {
                upgraded.Write(batch);
            }
            else
            {
                break;
            }
        }

        upgraded.Write(records.Span[done..]);
        return upgraded.WrittenSpan.ToArray();
    }

    /// <summary>Converts an intact message of format 0 or 1 to bytes that a <see cref="RecordBatchView"/> can read, or
    /// returns null. The bytes are an uncompressed batch, but its length and magic fields are those of the
    /// message.</summary>
    internal static byte[]? ViewOf(ReadOnlySpan<byte> bytes)
    {
        if (!LegacyMessage.TryParse(bytes, out LegacyMessage message) || message.Offset < 0
            || !LegacyMessage.IsCrcValid(bytes[..message.SizeInBytes]))
        {
            return null;
        }

        byte[] batch = Convert(message, CompressionCodec.None) ?? Unreadable(message);
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(LengthAt), message.SizeInBytes - LogOverhead);
        batch[MagicAt] = message.Magic;
        return batch;
    }

    private static bool AreIn(ReadOnlySpan<byte> records)
    {
        for (RecordBatchSplitter frames = new(records); frames.MoveNext();)
        {
            if (frames.Magic < CurrentMagic)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Stands in for a message that has the right checksum, but whose content cannot be read. Such a message
    /// is not corruption, so a log keeps and replicates it. The returned batch declares one record and has none, so
    /// only a reader of its records gets an error.</summary>
    private static byte[] Unreadable(LegacyMessage message)
    {
        using RecordBatchBuilder builder = new(OptionsOf(message, message.Offset));
        byte[] batch = builder.Build().ToArray();
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(RecordCountAt), 1);
        RecordBatchMutator.UpdateCrc(batch);
        return batch;
    }

    private static byte[]? Convert(LegacyMessage message, CompressionCodec codec)
    {
        if (message.Offset < 0 || !message.TryRead(out ReadOnlyMemory<byte>? key, out ReadOnlyMemory<byte>? value))
        {
            return null;
        }

        if (message.Compression == CompressionCodec.None)
        {
            using RecordBatchBuilder builder = new(OptionsOf(message, message.Offset));
            builder.Append(message.Timestamp, key, value);
            return builder.Build().ToArray();
        }

        using PooledBytes inner = new();
        return TryUnwrap(message, value.GetValueOrDefault().Span, inner)
            ? ConvertInner(message, inner.WrittenSpan, codec)
            : null;
    }

    private static bool TryUnwrap(LegacyMessage wrapper, ReadOnlySpan<byte> payload, PooledBytes inner)
    {
        if (wrapper is { Magic: 0, Compression: CompressionCodec.Lz4 } && payload.Length > Lz4ChecksumAt)
        {
            // In format 0, Kafka computed the checksum of the frame's header over the wrong bytes (KIP-57).
            byte[] corrected = payload.ToArray();
            corrected[Lz4ChecksumAt] = Lz4Codec.DescriptorChecksum(payload[4..Lz4ChecksumAt]);
            payload = corrected;
        }

        return PayloadCodecs.TryDecompress(wrapper.Compression, payload, inner, MaxBytes)
            == DecompressionResult.Complete;
    }

    private static byte[]? ConvertInner(LegacyMessage wrapper, ReadOnlySpan<byte> inner, CompressionCodec codec)
    {
        if (RangeOf(inner) is not (long first, long last) || last - first > Math.Min(int.MaxValue, wrapper.Offset)
            || (wrapper.Magic == 0 && last != wrapper.Offset))
        {
            return null;
        }

        // In format 1 the inner offsets are relative, and compaction leaves gaps in them (KIP-31).
        long shift = wrapper.Offset - last;
        using RecordBatchBuilder builder = new(OptionsOf(wrapper, first + shift) with { Compression = codec });
        for (; LegacyMessage.TryParse(inner, out LegacyMessage message); inner = inner[message.SizeInBytes..])
        {
            if (message.Compression != CompressionCodec.None || !message.TryRead(out var key, out var value))
            {
                return null;
            }

            builder.AppendAt(message.Offset + shift, message.Timestamp, key, value);
        }

        return builder.Build().ToArray();
    }

    /// <summary>Returns null unless the bytes are whole messages with rising offsets.</summary>
    private static (long First, long Last)? RangeOf(ReadOnlySpan<byte> inner)
    {
        (long First, long Last)? range = null;
        while (LegacyMessage.TryParse(inner, out LegacyMessage message) && message.Offset > (range?.Last ?? -1))
        {
            range = (range?.First ?? message.Offset, message.Offset);
            inner = inner[message.SizeInBytes..];
        }

        return inner.IsEmpty ? range : null;
    }

    private static RecordBatchOptions OptionsOf(LegacyMessage message, long firstOffset) => new()
    {
        BaseOffset = firstOffset,
        LastOffset = message.Offset,
        TimestampType = message.HasAppendTime ? TimestampType.LogAppendTime : TimestampType.CreateTime,
        LogAppendTimeMs = message.Timestamp,
        MaxTimestampMs = message.Timestamp,
    };
}
