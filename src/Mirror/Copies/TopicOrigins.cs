using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Mirror.Comparing;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Lets a repair read from a mirror's source, and records the offsets that it gives up. Thread-safe.
/// </summary>
internal sealed class TopicOrigins(MirrorServices services) : ITopicOrigins
{
    public (RepairSource Source, IDisposable Connection)? Open(Partition partition)
    {
        MirrorsImage mirrors = services.Image.Mirrors;
        if (mirrors.Closed(partition.TopicId) is not { IsFollowing: true, Owner.IsRestore: false } copy
            || !mirrors.Definitions.TryGetValue(copy.Owner.Name, out MirrorDefinition? mirror))
        {
            return null;
        }

        SourceLogs source = new(mirror, services);
        ILogReads original = source.Open(partition.TopicPartition, copy.SourceTopicId);
        return (new(RepairSource.Original, IsInSync: false, offset => ReadAsync(original, partition, offset)), source);
    }

    public async Task<string?> NoteLossAsync(Partition partition, IEnumerable<(long First, long End)> lost)
    {
        int index = partition.TopicPartition.Partition;
        try
        {
            await services.Store.ChangeLacksAsync(
                MirrorChange.AddLacks, partition.TopicId,
                lost.Select(range => new Lack(LackKind.GivenUp, index, range.First, range.End)));
            return null;
        }
        catch (MirrorException error)
        {
            return error.Message;
        }
    }

    private async Task<(ErrorCode, ReadOnlyMemory<byte>)> ReadAsync(ILogReads original, Partition copy, long offset)
    {
        try
        {
            using FetchedPart part = await original.FetchAsync(offset, onlyCommitted: false);
            byte[] batches = LegacyBatches.Upgrade(part.Data.Records ?? default).ToArray();
            return (part.Data.ErrorCode, batches.AsMemory(0, Adopt(batches, copy)));
        }
        catch (MirrorException error)
        {
            // A topic that is gone has no records to wait for.
            return (error.Error == ErrorCode.InconsistentTopicId ? ErrorCode.OffsetOutOfRange : error.Error, default);
        }
    }

    /// <summary>Gives the source's batches the leader epochs and producer ids that the mirror gave them when it copied
    /// them. Returns the length of the batches that can be used.</summary>
    private int Adopt(Span<byte> bytes, Partition copy)
    {
        MirrorsImage mirrors = services.Image.Mirrors;
        int copiedEpoch = mirrors.Partition(copy.TopicId, copy.TopicPartition.Partition)?.SourceEpoch ?? -1;
        int length = 0;

        // The mirror has copied nothing of a newer epoch, so the source has given those offsets to other records.
        for (RecordBatchEnumerator batches = new(bytes);
            batches.MoveNext() && (copiedEpoch < 0 || batches.Current.PartitionLeaderEpoch <= copiedEpoch);)
        {
            int epoch = copy.Log.Epochs.EpochOf(batches.Current.LastOffset);
            ForeignBatches.Adopt(bytes[batches.Position..], epoch, mirrors.ProducerIdShift(copy.TopicId));
            length = batches.BytesUsed;
        }

        return length;
    }
}
