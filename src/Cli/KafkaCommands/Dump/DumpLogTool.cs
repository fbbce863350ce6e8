using System.Buffers.Binary;
using KRaftSharp.Cli.Dump;
using KRaftSharp.Cli.Output;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-dump-log</c>.</summary>
internal sealed class DumpLogTool : KafkaCommand
{
    private readonly List<(string Heading, string Line)> _findings = [];

    public override string Syntax => """
        This tool helps to parse a log file and dump its contents to the console.
        --files FILES  Required. Comma-separated segments, indexes, snapshots or metadata checkpoints
        --deep-iteration  Print a line for each record
        --print-data-log  Print keys and values too; every decoder implies it
        --skip-record-metadata  Print only the keys and values of records
        --max-bytes BYTES  Read only the start of each segment
        --verify-index-only  Compare indexes with their segment without printing them
        --index-sanity-check  Only check the size and the order of indexes
        --max-message-size BYTES  The largest batch that an index entry can point to (default: no limit)
        --key-decoder-class [CLASS]  A decoder of org.apache.kafka.tools.api, for keys
        --value-decoder-class [CLASS]  A decoder of org.apache.kafka.tools.api, for values
        --offsets-decoder  Decode __consumer_offsets
        --transaction-log-decoder  Decode __transaction_state
        --share-group-state-decoder  Decode __share_group_state
        --cluster-metadata-decoder  Decode __cluster_metadata
        --remote-log-metadata-decoder  Decode __remote_log_metadata
        --show-secrets  Print the passwords and SCRAM keys in the metadata log
        """;

    protected override Task RunAsync()
    {
        foreach (string path in Args["files"]!.Split(','))
        {
            Print($"Dumping {path}");
            Action<string> dump = Path.GetExtension(path) switch
            {
                ".log" or ".checkpoint" => DumpSegment,
                ".index" => DumpOffsetIndex,
                ".timeindex" => DumpTimeIndex,
                ".txnindex" => DumpTransactionIndex,
                ".snapshot" => DumpProducers,
                _ => name => Warn($"Ignoring unknown file {name}"),
            };
            dump(path);
        }

        foreach (IGrouping<string, string> group in _findings.GroupBy(one => one.Heading, one => one.Line))
        {
            Warn(group.Prepend(group.Key).Joined("\n  "));
        }

        return Task.CompletedTask;
    }

    private static long BaseOffset(string path, int part = 0) =>
        long.TryParse(Path.GetFileName(path).Split('.', '-')[part], out long number)
            ? number
            : throw new FormatException(
                $"The file name is not an offset. For input string: \"{Path.GetFileNameWithoutExtension(path)}\"");

    private static int Int32At(byte[] entry, int at) => BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(at));

    private static long Int64At(byte[] entry, int at) => BinaryPrimitives.ReadInt64BigEndian(entry.AsSpan(at));

    private static string Optional(long? value) => value >= 0 ? $"OptionalLong[{value}]" : "OptionalLong.empty";

    // The index of an active segment ends with preallocated zeros.
    private static byte[][] Entries(string path, int size) => [.. BusyFiles.ReadAllBytes(path).Chunk(size)
        .TakeWhile((entry, i) => entry.Length == size && (i == 0 || entry.AsSpan().ContainsAnyExcept((byte)0)))];

    private void DumpSegment(string path)
    {
        Print((Path.GetExtension(path), Path.GetFileName(path)) switch
        {
            (".log", _) => $"Log starting offset: {BaseOffset(path)}",
            (_, "bootstrap.checkpoint") => "KRaft bootstrap snapshot",
            _ => $"Snapshot end offset: {BaseOffset(path)}, epoch: {BaseOffset(path, part: 1)}",
        });
        RecordDecoder decoder = new(Args);
        using BatchFile file = new(path);
        (long at, long last, long end) = (0, -1, Args.Number<int>("max-bytes") ?? file.Length);
        while (file.TryRead(at, out RecordBatchView batch) && at + batch.SizeInBytes <= end)
        {
            if (Io.IsOutputClosed())
            {
                throw new OutputClosedException();
            }

            Print($"baseOffset: {batch.BaseOffset} lastOffset: {batch.LastOffset} count: {batch.RecordCount} "
                + $"baseSequence: {batch.BaseSequence} lastSequence: {batch.LastSequence} "
                + $"producerId: {batch.ProducerId} producerEpoch: {batch.ProducerEpoch} "
                + $"partitionLeaderEpoch: {batch.PartitionLeaderEpoch} "
                + $"isTransactional: {KafkaText.Lower(batch.IsTransactional)} "
                + $"isControl: {KafkaText.Lower(batch.IsControl)} deleteHorizonMs: {Optional(batch.DeleteHorizonMs)} "
                + $"position: {at} {batch.TimestampType}: {batch.MaxTimestamp} size: {batch.SizeInBytes} "
                + $"magic: {batch.Magic} compresscodec: {PayloadCodecs.NameOf(file.Stored.Codec)} "
                + $"crc: {file.Stored.Crc} isvalid: {KafkaText.Lower(batch.IsCrcValid())}");
            last = decoder.IsEnabled ? DumpRecords(path, batch, decoder, last) : last;
            at += batch.SizeInBytes;
        }

        if (at < end && !Args.Has("max-bytes"))
        {
            Print($"Found {end - at} invalid bytes at the end of {Path.GetFileName(path)}");
        }
    }

    private long DumpRecords(string path, RecordBatchView batch, RecordDecoder decoder, long last)
    {
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            if (last >= 0 && records.Current.Offset != last + 1)
            {
                _findings.Add(
                    ($"Non-consecutive offsets in {path}", $"{last} is followed by {records.Current.Offset}"));
            }

            last = records.Current.Offset;
            Print(decoder.Format(batch, records.Current));
        }

        FailIf(records.Error != RecordErrorKind.None, $"Cannot read the batch at {batch.BaseOffset}: {records.Error}");
        return last;
    }

    private bool CheckedSanity(string path, int entryBytes, long[] keys)
    {
        if (Args.Has("index-sanity-check"))
        {
            FailIf(
                new FileInfo(path).Length % entryBytes != 0 || !keys.Order().SequenceEqual(keys),
                $"Corrupt index found: {path} has a partial entry or entries that are out of order.");
            Print($"{path} passed sanity check.");
        }

        return Args.Has("index-sanity-check");
    }

    private void DumpOffsetIndex(string path)
    {
        using BatchFile log = new(Path.ChangeExtension(path, ".log"));
        byte[][] entries = Entries(path, IndexDump.OffsetEntryBytes);
        if (entries.Length == 0)
        {
            Print($"{path} is empty.");
        }
        else if (!CheckedSanity(path, IndexDump.OffsetEntryBytes, [.. entries.Select(entry => Int32At(entry, 0))]))
        {
            int maxBytes = Args.Number<int>("max-message-size") ?? int.MaxValue;
            foreach (byte[] entry in entries)
            {
                (long offset, int position) = (BaseOffset(path) + Int32At(entry, 0), Int32At(entry, 4));
                long found = log.TryRead(position, out RecordBatchView batch) ? batch.LastOffset : -1;
                FailIf(found >= 0 && batch.SizeInBytes > maxBytes, $"Batch {found} exceeds --max-message-size.");
                if (found != offset)
                {
                    _findings.Add(($"Mismatches in :{path}", $"Index offset: {offset}, log offset: {found}"));
                }

                PrintIf(!Args.Has("verify-index-only"), $"offset: {offset} position: {position}");
            }
        }
    }

    private void DumpTimeIndex(string path)
    {
        using BatchFile log = new(Path.ChangeExtension(path, ".log"));
        byte[][] entries = Entries(path, IndexDump.TimeEntryBytes);
        (long at, long previous) = (0, -1);
        bool isDone = CheckedSanity(path, IndexDump.TimeEntryBytes, [.. entries.Select(entry => Int64At(entry, 0))]);
        foreach (byte[] entry in isDone ? [] : entries)
        {
            (long time, long offset) = (Int64At(entry, 0), BaseOffset(path) + Int32At(entry, 8));
            (long foundOffset, long foundTime) = (-1, -1);
            while (foundOffset < offset && log.TryRead(at, out RecordBatchView batch))
            {
                (foundOffset, foundTime) = (batch.LastOffset, batch.MaxTimestamp);
                at += foundOffset < offset ? batch.SizeInBytes : 0;
            }

            if (foundOffset != offset)
            {
                _findings.Add(($"The following indexed offsets are not found in :{path}",
                    $"Indexed offset: {offset}, found log offset: {foundOffset}"));
            }
            else if (foundTime != time)
            {
                _findings.Add(
                    ($"Found timestamp mismatch in :{path}", $"Index timestamp: {time}, log timestamp: {foundTime}"));
            }
            else if (time <= previous)
            {
                _findings.Add(($"Found out of order timestamp in :{path}",
                    $"Index timestamp: {time}, Previously indexed timestamp: {previous}"));
            }

            previous = time;
            PrintIf(!Args.Has("verify-index-only"), $"timestamp: {time} offset: {offset}");
        }
    }

    private void DumpTransactionIndex(string path) => Print(Entries(path, IndexDump.TransactionEntryBytes).Select(
        entry => IndexDump.TransactionFields(entry).Select(field => $"{field.Name}: {field.Value}").Joined(" ")));

    private void DumpProducers(string path)
    {
        byte[] bytes = BusyFiles.ReadAllBytes(path);
        ProducerSnapshot snapshot = new();
        if (!VersionPrefixCodec.TryDecode(bytes, snapshot, out _, out WireError _)
            || snapshot.Crc != Crc32C.Compute(bytes.AsSpan(ProducerSnapshotDump.EntriesAt)))
        {
            Warn($"Snapshot is corrupt: {path} has a wrong checksum or layout.");
            return;
        }

        Print(snapshot.ProducerEntries.Select(one => $"producerId: {one.ProducerId} producerEpoch: {one.Epoch} "
            + $"coordinatorEpoch: {one.CoordinatorEpoch} currentTxnFirstOffset: {Optional(one.CurrentTxnFirstOffset)} "
            + $"lastTimestamp: {one.Timestamp}" + (one.LastOffset < 0 ? ""
                : $" firstSequence: {(one.LastSequence - one.OffsetDelta) & int.MaxValue} "
                + $"lastSequence: {one.LastSequence} lastOffset: {one.LastOffset} offsetDelta: {one.OffsetDelta} "
                + $"timestamp: {one.Timestamp}")));
    }
}
