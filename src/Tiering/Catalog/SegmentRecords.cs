using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Writes and reads the records of <c>__remote_log_metadata</c> in Kafka's format (KIP-405).</summary>
internal static class SegmentRecords
{
    private const short Version = 0;

    /// <summary>Encodes the step into the segment's state: the whole segment at first, later only the change.</summary>
    public static byte[] Encode(RemoteSegment segment) => segment.State == RemoteSegmentState.CopyStarted
        ? EncodeWhole(segment)
        : MetadataRecordCodec.Encode(
            new RemoteLogSegmentMetadataUpdateRecord
            {
                RemoteLogSegmentId = new()
                {
                    TopicIdPartition = new()
                    {
                        Name = segment.Partition.Topic,
                        Id = segment.Partition.TopicId,
                        Partition = segment.Partition.Index,
                    },
                    Id = segment.Id,
                },
                BrokerId = segment.BrokerId,
                EventTimestampMs = segment.EventTimestampMs,
                CustomMetadata = RecordHeader.NullIfNoArray(segment.CustomMetadata),
                RemoteLogSegmentState = (sbyte)segment.State,
            },
            Version);

    public static byte[] EncodeWhole(RemoteSegment segment) => MetadataRecordCodec.Encode(
        new RemoteLogSegmentMetadataRecord
        {
            RemoteLogSegmentId = new()
            {
                TopicIdPartition = new()
                {
                    Name = segment.Partition.Topic,
                    Id = segment.Partition.TopicId,
                    Partition = segment.Partition.Index,
                },
                Id = segment.Id,
            },
            StartOffset = segment.StartOffset,
            EndOffset = segment.EndOffset,
            BrokerId = segment.BrokerId,
            MaxTimestampMs = segment.MaxTimestampMs,
            EventTimestampMs = segment.EventTimestampMs,
            SegmentLeaderEpochs = EntriesOf(segment.Epochs),
            SegmentSizeInBytes = segment.SizeBytes,
            CustomMetadata = RecordHeader.NullIfNoArray(segment.CustomMetadata),
            RemoteLogSegmentState = (sbyte)segment.State,
            TxnIndexEmpty = segment.IsTxnIndexEmpty,
        },
        Version);

    /// <summary>Returns null for bytes that are no record of the topic.</summary>
    public static IMetadataRecord? Decode(ReadOnlyMemory<byte> value) =>
        MetadataRecordCodec.TryRead(value, MessageFactory.NewRemoteLogRecord, out IMetadataRecord? record, out _, out _)
            ? record
            : null;

    /// <summary>Returns null if the record's values are impossible.</summary>
    /// <param name="known">The partition of an earlier segment. Equal partitions share one object.</param>
    public static RemoteSegment? SegmentOf(RemoteLogSegmentMetadataRecord record, RemotePartition? known)
    {
        var epochs = new EpochEntry[record.SegmentLeaderEpochs.Count];
        for (int i = 0; i < epochs.Length; i++)
        {
            epochs[i] = new EpochEntry(record.SegmentLeaderEpochs[i].LeaderEpoch, record.SegmentLeaderEpochs[i].Offset);
        }

        bool isPossible = record.StartOffset >= 0 && record.EndOffset >= record.StartOffset
            && record.EndOffset < long.MaxValue && record.SegmentSizeInBytes >= 0
            && IsState(record.RemoteLogSegmentState) && Increase(epochs);
        if (!isPossible)
        {
            return null;
        }

        var named = record.RemoteLogSegmentId.TopicIdPartition;
        RemotePartition partition = new(named.Name, named.Id, named.Partition);
        return new RemoteSegment
        {
            Partition = partition == known ? known : partition,
            Id = record.RemoteLogSegmentId.Id,
            StartOffset = record.StartOffset,
            EndOffset = record.EndOffset,
            MaxTimestampMs = record.MaxTimestampMs,
            SizeBytes = record.SegmentSizeInBytes,
            Epochs = epochs,
            IsTxnIndexEmpty = record.TxnIndexEmpty,
            CustomMetadata = record.CustomMetadata?.ToArray(),
            State = (RemoteSegmentState)record.RemoteLogSegmentState,
            BrokerId = record.BrokerId,
            EventTimestampMs = record.EventTimestampMs,
        };
    }

    /// <summary>Returns a segment as an update leaves it, or null if the update has an unknown state.</summary>
    public static RemoteSegment? Updated(RemoteSegment segment, RemoteLogSegmentMetadataUpdateRecord update) =>
        IsState(update.RemoteLogSegmentState)
            ? segment with
            {
                State = (RemoteSegmentState)update.RemoteLogSegmentState,
                CustomMetadata = update.CustomMetadata?.ToArray(),
                BrokerId = update.BrokerId,
                EventTimestampMs = update.EventTimestampMs,
            }
            : null;

    private static List<RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry> EntriesOf(
        IReadOnlyList<EpochEntry> epochs)
    {
        List<RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry> entries = new(epochs.Count);
        foreach ((int epoch, long offset) in epochs)
        {
            entries.Add(new() { LeaderEpoch = epoch, Offset = offset });
        }

        return entries;
    }

    private static bool IsState(sbyte number) => number is >= 0 and <= (sbyte)RemoteSegmentState.DeleteFinished;

    // The epochs must increase strictly. Their start offsets may repeat, because an epoch without records starts where
    // the next one does.
    private static bool Increase(EpochEntry[] epochs)
    {
        for (int i = 1; i < epochs.Length; i++)
        {
            if (epochs[i].Epoch <= epochs[i - 1].Epoch || epochs[i].StartOffset < epochs[i - 1].StartOffset)
            {
                return false;
            }
        }

        return epochs is [{ StartOffset: >= 0 }, ..];
    }
}
