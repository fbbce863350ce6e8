using System.Buffers.Binary;
using System.Text;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Batches for the logs of a <see cref="MemoryLogs"/>.</summary>
internal static class Batches
{
    public const long TimeMs = 1_700_000_000_000;
    public const long ProducerId = 7;

    /// <summary>The size of <see cref="Ten"/>.</summary>
    public static int TenBytes { get; } = Ten().Length;

    /// <summary>Returns ten records, with the keys k0 to k9.</summary>
    public static byte[] Ten(long baseOffset = 0, int epoch = 0, int valueBytes = 20, long timeMs = TimeMs) =>
        Of(new() { BaseOffset = baseOffset, PartitionLeaderEpoch = epoch }, 10, valueBytes, timeMs);

    public static byte[] Of(RecordBatchOptions options, int count = 10, int valueBytes = 20, long timeMs = TimeMs)
    {
        using RecordBatchBuilder builder = new(options);
        for (int i = 0; i < count; i++)
        {
            builder.Append(timeMs, Encoding.UTF8.GetBytes($"k{i}"), new byte[valueBytes]);
        }

        return builder.Build().ToArray();
    }

    /// <summary>Returns one record.</summary>
    /// <param name="valueBytes">Null for a tombstone.</param>
    public static byte[] Keyed(
        string key, int? valueBytes = 20, RecordBatchOptions? options = null, long timestampMs = TimeMs)
    {
        using RecordBatchBuilder builder = new(options);
        ReadOnlyMemory<byte>? value = valueBytes is { } size ? new byte[size] : default(ReadOnlyMemory<byte>?);
        builder.Append(timestampMs, Encoding.UTF8.GetBytes(key), value);
        return builder.Build().ToArray();
    }

    public static RecordBatchOptions Producer(int sequence, short epoch = 0) =>
        new() { ProducerId = ProducerId, ProducerEpoch = epoch, BaseSequence = sequence };

    public static RecordBatchOptions Transaction(int sequence, short epoch = 0) =>
        Producer(sequence, epoch) with { IsTransactional = true };

    public static byte[] Marker(bool isCommit, long offset = 0)
    {
        using RecordBatchBuilder builder = new(Transaction(-1) with { IsControl = true, BaseOffset = offset });
        ControlRecords.AppendEndTxnMarker(builder, TimeMs, isCommit, 0);
        return builder.Build().ToArray();
    }

    /// <summary>Returns a batch with a valid checksum that announces more records than it has.</summary>
    public static byte[] Malformed(long baseOffset = 0)
    {
        byte[] batch = Ten(baseOffset);
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(RecordBatchLayout.RecordCountAt), 11);
        RecordBatchMutator.UpdateCrc(batch);
        return batch;
    }

    public static RecordBatchView View(byte[] batch)
    {
        Assert.True(RecordBatchView.TryParse(batch, out RecordBatchView view));
        return view;
    }
}
