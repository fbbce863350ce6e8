using System.Buffers.Binary;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Writes the logs of a large broker, as a clean stop leaves them, with little real disk space.</summary>
/// <param name="HalfFull">The first partitions, whose active segment is half full of real records.</param>
internal sealed record LargeLogs(int Partitions, int ClosedSegments, int SegmentBytes, int HalfFull)
{
    public const string Topic = "large";

    /// <summary>The first partitions, whose last closed segment is real, and which share no file.</summary>
    public const int Readable = 2;

    private const int RecordsPerBatch = 4;
    private const int BatchesAtAnEnd = 4;
    private const int OffsetEntryBytes = 8;
    private const int TimeEntryBytes = 12;

    private static readonly byte[] Value = Random.Shared.GetItems("0123456789abcdef"u8, 1024);

    private readonly long _firstMs = DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds();

    /// <summary>The offsets of the last closed segment.</summary>
    public (long Start, long End) Replayed =>
        ((ClosedSegments - 1L) * Batches * RecordsPerBatch, (long)ClosedSegments * Batches * RecordsPerBatch);

    /// <summary>A batch in the middle of the last closed segment.</summary>
    public (long TimeMs, long Offset) Sought
    {
        get
        {
            long batch = ((long)ClosedSegments * Batches) - (Batches / 3);
            return (_firstMs + batch, batch * RecordsPerBatch);
        }
    }

    private int Batches => SegmentBytes / BatchBytes;

    private int BatchBytes
    {
        get
        {
            using RecordBatchBuilder builder = new();
            return Build(builder, 0).Length;
        }
    }

    /// <summary>Replaces the empty logs of a stopped node, and returns their end offsets.</summary>
    public long[] Write(string directory)
    {
        long[] ends = [.. Enumerable.Range(0, Partitions).Select(partition => WriteLog(directory, partition))];
        string[] lines = ["0", $"{Partitions}", .. ends.Select((end, partition) => $"{Topic} {partition} {end}")];
        File.WriteAllLines(Path.Combine(directory, OffsetCheckpoint.RecoveryPoints), lines);
        File.WriteAllLines(Path.Combine(directory, "replication-offset-checkpoint"), lines);
        File.WriteAllText(Path.Combine(directory, CleanShutdownMarker.FileName), """{"version":0,"brokerEpoch":-1}""");
        return ends;
    }

    private static string StemOf(string folder, long batch) => $"{folder}/{batch * RecordsPerBatch:D20}";

    private long WriteLog(string directory, int partition)
    {
        string folder = Directory.CreateDirectory($"{directory}/{Topic}-{partition}").FullName;
        Array.ForEach(
            [.. Directory.GetFiles(folder, "0*"), .. Directory.GetFiles(folder, "kraftsharp-*")], File.Delete);
        File.WriteAllLines($"{folder}/leader-epoch-checkpoint", ["0", "1", "0 0"]);
        long first = 0;
        for (int segment = 0; segment <= ClosedSegments; segment++)
        {
            bool isActive = segment == ClosedSegments;
            int count = !isActive ? Batches : partition < HalfFull ? Batches / 2 : BatchesAtAnEnd;
            string stem = StemOf(folder, first);
            WriteRecords(stem, first, count, isActive || (partition < Readable && segment == ClosedSegments - 1));
            if (isActive || partition <= Readable)
            {
                WriteIndexes(stem, first, count);
            }
            else
            {
                string shared = StemOf($"{directory}/{Topic}-{Readable}", first);
                LinuxFiles.Link(shared + ".index", stem + ".index");
                LinuxFiles.Link(shared + ".timeindex", stem + ".timeindex");
            }

            first += count;
            File.WriteAllBytes(StemOf(folder, first) + ".snapshot", ProducerSnapshotFile.Format([]));
        }

        return first * RecordsPerBatch;
    }

    private void WriteRecords(string stem, long first, int count, bool isReal)
    {
        using RecordBatchBuilder builder = new();
        using FileStream file = new(stem + ".log", FileMode.CreateNew, FileAccess.Write, FileShare.None, 1 << 16);
        for (long i = 0; i < count; i++)
        {
            if (!isReal && i == BatchesAtAnEnd)
            {
                i = count - BatchesAtAnEnd;
                file.Position = i * BatchBytes;
            }

            file.Write(Build(builder, first + i));
        }
    }

    // A batch is larger than index.interval.bytes, so each but the first has an entry.
    private void WriteIndexes(string stem, long first, int count)
    {
        byte[] offsets = new byte[(count - 1) * OffsetEntryBytes];
        byte[] times = new byte[(count - 1) * TimeEntryBytes];
        for (int i = 1, batchBytes = BatchBytes; i < count; i++)
        {
            int lastOffset = ((i + 1) * RecordsPerBatch) - 1;
            Span<byte> offset = offsets.AsSpan((i - 1) * OffsetEntryBytes);
            Span<byte> time = times.AsSpan((i - 1) * TimeEntryBytes);
            BinaryPrimitives.WriteInt32BigEndian(offset, lastOffset);
            BinaryPrimitives.WriteInt32BigEndian(offset[sizeof(int)..], i * batchBytes);
            BinaryPrimitives.WriteInt64BigEndian(time, _firstMs + first + i);
            BinaryPrimitives.WriteInt32BigEndian(time[sizeof(long)..], lastOffset);
        }

        File.WriteAllBytes(stem + ".index", offsets);
        File.WriteAllBytes(stem + ".timeindex", times);
    }

    private Span<byte> Build(RecordBatchBuilder builder, long batch)
    {
        builder.Reset(new() { BaseOffset = batch * RecordsPerBatch, PartitionLeaderEpoch = 0 });
        for (int i = 0; i < RecordsPerBatch; i++)
        {
            builder.Append(_firstMs + batch, null, Value);
        }

        return builder.Build().Span;
    }
}
