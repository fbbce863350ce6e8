using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>
/// ListOffsets v1-11. v2 isolation; v4 leader epochs; v5 OFFSET_NOT_AVAILABLE; v7 max timestamp (-3); v8 local log
/// start (-4); v9 last tiered offset (-5); v10 remote timeout; v11 earliest pending upload (-6). This broker has no
/// tiered storage.
/// </summary>
public sealed class ListOffsetsHandler(ReplicaManager replicas) : IRequestHandler
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;
    private const long EarliestPendingUpload = -6;
    private const short FirstVersionWithEpoch = 4;
    private const short FirstVersionWithNotAvailable = 5;
    private const int Consumer = -1;
    private const int DebuggingReplica = -2;
    private const sbyte ReadCommitted = 1;

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var list = (ListOffsetsRequest)request;
        var response = new ListOffsetsResponse();
        HashSet<(string, int)> repeated = [];
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in RequestTopics.Merge(
            list.Topics, static topic => topic.Name, static topic => topic.Partitions,
            static partition => partition.PartitionIndex, repeated))
        {
            var results = new ListOffsetsResponse.ListOffsetsTopicResponse { Name = topic.Name };
            foreach (ListOffsetsRequest.ListOffsetsPartition requested in topic.Partitions)
            {
                ListOffsetsResponse.ListOffsetsPartitionResponse result =
                    repeated.Contains((topic.Name, requested.PartitionIndex))
                        ? Failed(requested, ErrorCode.InvalidRequest)
                        : Respond(context, list, topic.Name, requested);
                result.LeaderEpoch = context.Version >= FirstVersionWithEpoch ? result.LeaderEpoch : -1;
                results.Partitions.Add(result);
            }

            response.Topics.Add(results);
        }

        return new(response);
    }

    private ListOffsetsResponse.ListOffsetsPartitionResponse Respond(
        RequestContext context, ListOffsetsRequest list, string topic,
        ListOffsetsRequest.ListOffsetsPartition requested)
    {
        if (list.IsolationLevel is < 0 or > ReadCommitted)
        {
            return Failed(requested, ErrorCode.UnknownServerError);
        }

        if (!IsSupported(requested.Timestamp, context.Version))
        {
            return Failed(requested, ErrorCode.UnsupportedVersion);
        }

        var name = new TopicPartition(topic, requested.PartitionIndex);
        if (replicas.Get(name) is not { } partition)
        {
            return Failed(requested, replicas.MissingPartitionError(topic, requested.PartitionIndex));
        }

        ReplicaView view = partition.View;
        bool requiresLeader = list.ReplicaId != DebuggingReplica;
        ErrorCode error = PartitionReader.CheckEpoch(view, requested.CurrentLeaderEpoch, requiresLeader);
        if (error != ErrorCode.None)
        {
            return Failed(requested, error);
        }

        try
        {
            return FindOffset(context, list, partition, view, requested);
        }
        catch (StorageException)
        {
            return Failed(requested, ErrorCode.KafkaStorageError);
        }
    }

    private static ListOffsetsResponse.ListOffsetsPartitionResponse FindOffset(
        RequestContext context, ListOffsetsRequest list, Partition partition, ReplicaView view,
        ListOffsetsRequest.ListOffsetsPartition requested)
    {
        bool isConsumer = list.ReplicaId == Consumer;

        // Check this before reading the end offset, which can advance concurrently.
        bool isBehind = isConsumer && view.IsBehind(partition.HighWatermark);
        PartitionReader reader = isConsumer
            ? PartitionReader.ForConsumer(partition, list.IsolationLevel == ReadCommitted)
            : PartitionReader.ForReplica(partition);
        ErrorCode behind = context.Version >= FirstVersionWithNotAvailable
            ? ErrorCode.OffsetNotAvailable
            : ErrorCode.LeaderNotAvailable;
        switch (requested.Timestamp)
        {
            case Latest:
                return isBehind ? Failed(requested, behind) : Found(requested, -1, reader.EndOffset, view.LeaderEpoch);
            case Earliest or EarliestLocal:
                long start = reader.StartOffset;
                return Found(requested, -1, start, reader.EpochOf(start));
            case LatestTiered or EarliestPendingUpload:
                return Found(requested, -1, -1, -1);
        }

        TimestampedOffset? found = requested.Timestamp == MaxTimestamp
            ? reader.FindMaxTimestamp()
            : reader.FindOffset(requested.Timestamp);
        if (found is { } at)
        {
            return Found(requested, at.TimestampMs, at.Offset, at.LeaderEpoch);
        }

        return isBehind ? Failed(requested, behind) : Found(requested, -1, -1, -1);
    }

    private static bool IsSupported(long timestamp, short version) => timestamp switch
    {
        >= Earliest => true,
        MaxTimestamp => version >= 7,
        EarliestLocal => version >= 8,
        LatestTiered => version >= 9,
        EarliestPendingUpload => version >= 11,
        _ => false,
    };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Found(
        ListOffsetsRequest.ListOffsetsPartition requested, long timestamp, long offset, int epoch) => new()
        {
            PartitionIndex = requested.PartitionIndex,
            Timestamp = timestamp,
            Offset = offset,
            LeaderEpoch = epoch,
        };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Failed(
        ListOffsetsRequest.ListOffsetsPartition requested, ErrorCode error) =>
        new() { PartitionIndex = requested.PartitionIndex, ErrorCode = error };
}
