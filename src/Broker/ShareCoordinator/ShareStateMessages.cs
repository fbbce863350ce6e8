using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>Builds requests and reads responses for a single share partition.</summary>
internal static class ShareStateMessages
{
    public static InitializeShareGroupStateRequest Initialize(SharePartitionKey key, int stateEpoch, long startOffset)
    {
        InitializeShareGroupStateRequest.PartitionData partition =
            new() { Partition = key.Partition, StateEpoch = stateEpoch, StartOffset = startOffset };
        return new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [partition] }],
        };
    }

    public static ReadShareGroupStateRequest Read(SharePartitionKey key, int leaderEpoch)
    {
        ReadShareGroupStateRequest.PartitionData partition =
            new() { Partition = key.Partition, LeaderEpoch = leaderEpoch };
        return new()
        {
            UnknownTags = OwnMessages.ShareWriter.ToFields(0),
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [partition] }],
        };
    }

    public static WriteShareGroupStateRequest Write(SharePartitionKey key, StateWrite write)
    {
        WriteShareGroupStateRequest.PartitionData partition = new()
        {
            Partition = key.Partition,
            StateEpoch = write.StateEpoch,
            LeaderEpoch = write.LeaderEpoch,
            StartOffset = write.StartOffset,
            DeliveryCompleteCount = write.DeliveryCompleteCount,
            UnknownTags = write.TruncatesTo is { } end ? OwnMessages.ShareTruncation.ToFields(end) : null,
            StateBatches = [.. write.Batches.Select(batch => new WriteShareGroupStateRequest.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            })],
        };
        return new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [partition] }],
        };
    }

    public static DeleteShareGroupStateRequest Delete(SharePartitionKey key) => new()
    {
        GroupId = key.GroupId,
        Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition }] }],
    };

    public static ReadShareGroupStateSummaryRequest Summarize(SharePartitionKey key) => new()
    {
        GroupId = key.GroupId,
        Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition }] }],
    };

    public static ShareStateResult? Read(InitializeShareGroupStateResponse response) =>
        response.Results is [{ Partitions: [var part] }] ? new(part.ErrorCode, part.ErrorMessage) : null;

    public static ShareStateResult? Read(WriteShareGroupStateResponse response) =>
        response.Results is [{ Partitions: [var part] }] ? new(part.ErrorCode, part.ErrorMessage) : null;

    public static ShareStateResult? Read(DeleteShareGroupStateResponse response) =>
        response.Results is [{ Partitions: [var part] }] ? new(part.ErrorCode, part.ErrorMessage) : null;

    public static ShareStateResult? Read(ReadShareGroupStateResponse response) =>
        response.Results is [{ Partitions: [var part] }]
            ? new(part.ErrorCode, part.ErrorMessage, new PersistedState
            {
                StateEpoch = part.StateEpoch,
                WriterEpoch = ShareStateRecords.WriterEpochOf(part.UnknownTags),
                StartOffset = part.StartOffset,
                Batches = [.. part.StateBatches.Select(batch => new StateBatch(
                    batch.FirstOffset, batch.LastOffset, (RecordState)batch.DeliveryState, batch.DeliveryCount))],
            })
            : null;

    public static ShareStateResult? Read(ReadShareGroupStateSummaryResponse response) =>
        response.Results is [{ Partitions: [var part] }]
            ? new(part.ErrorCode, part.ErrorMessage, new PersistedState
            {
                StateEpoch = part.StateEpoch,
                LeaderEpoch = part.LeaderEpoch,
                StartOffset = part.StartOffset,
                DeliveryCompleteCount = part.DeliveryCompleteCount,
            })
            : null;
}
