using System.Buffers.Binary;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Protocol.Records;

public sealed class LegacyBatchTests
{
    [Fact]
    public void Read_MessagesOfKafka_GivesWhatKafkaReads() =>
        Assert.Equal(LegacyVectors.Records, LegacyVectors.Read(LegacyVectors.Bytes));

    [Fact]
    public void Upgrade_MessagesOfKafka_KeepsRecordsAndCodecsInFormat2()
    {
        ReadOnlyMemory<byte> upgraded = LegacyBatches.Upgrade(LegacyVectors.Bytes);

        Assert.Equal(LegacyVectors.Records, LegacyVectors.Read(upgraded.Span));
        Assert.True(upgraded.Equals(LegacyBatches.Upgrade(upgraded)));
        Assert.True(RecordBatchView.TryParse(LegacyBatches.Upgrade(LegacyVectors.Parts[3]).Span, out var batch));
        Assert.Equal(CompressionCodec.Lz4, batch.Compression);
    }

    [Fact]
    public void Upgrade_FlippedBit_GetsNoNewChecksum()
    {
        for (int bit = 8 * RecordBatchLayout.LengthAt; bit < 8 * LegacyVectors.Parts[5].Length; bit++)
        {
            byte[] wrapper = LegacyVectors.Parts[5];
            wrapper[bit / 8] ^= (byte)(1 << (bit % 8));

            Assert.Equal(wrapper, LegacyBatches.Upgrade(wrapper).ToArray());
            Assert.Empty(LegacyVectors.Read(wrapper));
        }
    }

    [Fact]
    public void Read_AnyContentUnderARightChecksum_GivesRecordsOrAnError()
    {
        Prng random = new(58);
        byte[][] parts = LegacyVectors.Parts;
        HashSet<bool> outcomes = [];
        for (int i = 0; i < 3000; i++)
        {
            byte[] bytes = [.. parts[random.Below(parts.Length)]];
            bool wraps = random.Below(2) == 0;
            bytes = wraps ? bytes : bytes[..(12 + BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(8)))];
            int first = wraps ? 0 : RecordBatchLayout.SizeUpToMagic;
            bytes[first + random.Below(bytes.Length - first)] = (byte)random.Below(256);
            bytes = wraps ? Wrap(bytes) : bytes;
            LegacyVectors.UpdateCrc(bytes);

            List<string> read = LegacyVectors.Read(bytes);

            Assert.NotEmpty(read);
            Assert.Equal(read, LegacyVectors.Read(LegacyBatches.Upgrade(bytes).Span));
            outcomes.Add(read is ["error"]);
        }

        Assert.Equal(2, outcomes.Count);
    }

    private static byte[] Wrap(byte[] inner)
    {
        using PooledBytes payload = new();
        PayloadCodecs.Find(CompressionCodec.Gzip)!.Compress(inner, payload, 1);
        byte[] wrapper = [.. LegacyVectors.Parts[5][..34], .. payload.WrittenSpan];
        BinaryPrimitives.WriteInt32BigEndian(wrapper.AsSpan(8), wrapper.Length - 12);
        BinaryPrimitives.WriteInt32BigEndian(wrapper.AsSpan(30), payload.Length);
        return wrapper;
    }
}
