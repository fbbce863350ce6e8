using System.Buffers.Binary;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Dump;

/// <summary>Prints a producer state snapshot. Layout: version, checksum of the entries, entries.</summary>
internal static class ProducerSnapshotDump
{
    public const int EntriesAt = CrcAt + sizeof(uint);
    private const int CrcAt = sizeof(short);

    public static bool Write(ReadOnlyMemory<byte> bytes, DumpOutput output)
    {
        if (bytes.Length < EntriesAt)
        {
            return output.WriteError("the snapshot header is truncated", bytes.Length);
        }

        short version = BinaryPrimitives.ReadInt16BigEndian(bytes.Span);
        uint crc = BinaryPrimitives.ReadUInt32BigEndian(bytes.Span[CrcAt..]);
        if (Crc32C.Compute(bytes.Span[EntriesAt..]) != crc)
        {
            return output.WriteError("the checksum does not match", CrcAt);
        }

        ProducerSnapshot snapshot = new();
        WireReader reader = new(bytes[CrcAt..]);
        if (version != ProducerSnapshot.LowestVersion)
        {
            return output.WriteError($"unsupported version {version}", 0);
        }

        snapshot.Read(ref reader, version);
        if (reader.HasError)
        {
            return output.WriteError($"{reader.Error.Fault}", reader.Error.Position);
        }

        foreach (ProducerSnapshot.ProducerEntry entry in snapshot.ProducerEntries)
        {
            output.WriteLine(
                ("producerId", entry.ProducerId), ("epoch", entry.Epoch), ("lastSequence", entry.LastSequence),
                ("lastOffset", entry.LastOffset), ("offsetDelta", entry.OffsetDelta), ("timestamp", entry.Timestamp),
                ("coordinatorEpoch", entry.CoordinatorEpoch), ("currentTxnFirstOffset", entry.CurrentTxnFirstOffset));
        }

        return true;
    }
}
