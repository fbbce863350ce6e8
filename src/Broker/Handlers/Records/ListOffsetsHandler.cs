using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>ListOffsets v1-11. New in v2: isolation; v4: leader epochs; v5: OFFSET_NOT_AVAILABLE; v7: max timestamp
/// (-3); v8: local log start (-4); v9: last tiered offset (-5); v10: remote timeout; v11: earliest pending upload (-6).
/// Lookups in tiered storage run side by side (KIP-1075).</summary>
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

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var list = (ListOffsetsRequest)request;
        var response = new ListOffsetsResponse();
        HashSet<(string, int)> repeated = [];
        List<Task> lookups = [];
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in RequestTopics.Merge(
            list.Topics, static topic => topic.Name, static topic => topic.Partitions,
            static partition => partition.PartitionIndex, repeated))
        {
            var results = new ListOffsetsResponse.ListOffsetsTopicResponse { Name = topic.Name };
            foreach (ListOffsetsRequest.ListOffsetsPartition requested in topic.Partitions)
            {
                results.Partitions.Add(repeated.Contains((topic.Name, requested.PartitionIndex))
                    ? Failed(requested, ErrorCode.InvalidRequest)
                    : Respond(context, list, topic.Name, requested, lookups));
            }

            response.Topics.Add(results);
        }

        await Task.WhenAll(lookups);
        if (context.Version < FirstVersionWithEpoch)
        {
            response.Topics.ForEach(static topic => topic.Partitions.ForEach(static one => one.LeaderEpoch = -1));
        }

        return response;
    }

    /// <param name="lookups">Receives a task for each lookup by timestamp. That task fills in the returned result
    /// later.</param>
    private ListOffsetsResponse.ListOffsetsPartitionResponse Respond(
        RequestContext context, ListOffsetsRequest list, string topic,
        ListOffsetsRequest.ListOffsetsPartition requested, List<Task> lookups)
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
        return error == ErrorCode.None
            ? FindOffset(context, list, partition, view, requested, lookups)
            : Failed(requested, error);
    }

    private static ListOffsetsResponse.ListOffsetsPartitionResponse FindOffset(
        RequestContext context, ListOffsetsRequest list, Partition partition, ReplicaView view,
        ListOffsetsRequest.ListOffsetsPartition requested, List<Task> lookups)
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
                return isBehind ? Failed(requested, behind) : Found(requested, reader.EndOffset, view.LeaderEpoch);
            case Earliest or EarliestLocal or LatestTiered or EarliestPendingUpload:
                long offset = BoundaryOf(reader, requested.Timestamp);
                return Found(requested, offset, reader.EpochOf(offset));
        }

        ListOffsetsResponse.ListOffsetsPartitionResponse result = Failed(requested, isBehind ? behind : ErrorCode.None);
        lookups.Add(FindByTimeAsync(reader, requested.Timestamp, list.TimeoutMs, result));
        return result;
    }

    private static long BoundaryOf(in PartitionReader reader, long timestamp) => timestamp switch
    {
        Earliest => reader.StartOffset,
        EarliestLocal => reader.LocalStartOffset,
        LatestTiered => reader.HighestTieredOffset ?? -1,
        _ => reader.HighestTieredOffset is { } tiered ? Math.Max(tiered + 1, reader.StartOffset) : -1,
    };

    /// <param name="result">Stays as it is if no record matches.</param>
    private static async Task FindByTimeAsync(
        PartitionReader reader, long timestamp, int timeoutMs, ListOffsetsResponse.ListOffsetsPartitionResponse result)
    {
        try
        {
            TimestampedOffset? found = timestamp == MaxTimestamp
                ? await reader.FindMaxTimestampAsync(timeoutMs)
                : await reader.FindOffsetAsync(timestamp, timeoutMs);
            if (found is { } at)
            {
                (result.Timestamp, result.Offset, result.LeaderEpoch) = at;
                result.ErrorCode = ErrorCode.None;
            }
        }
        catch (StorageException error)
        {
            result.ErrorCode =
                error.Kind == StorageErrorKind.Damaged ? ErrorCode.CorruptMessage : ErrorCode.KafkaStorageError;
        }
        catch (RemoteReadException error)
        {
            // Retention has deleted the remote segment under the lookup twice. OFFSET_OUT_OF_RANGE would make the
            // client reset its position, so it gets an error after which it asks again.
            result.ErrorCode = error.Error == ErrorCode.OffsetOutOfRange ? ErrorCode.ReplicaNotAvailable : error.Error;
        }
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
        ListOffsetsRequest.ListOffsetsPartition requested, long offset, int epoch) =>
        new() { PartitionIndex = requested.PartitionIndex, Offset = offset, LeaderEpoch = epoch };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Failed(
        ListOffsetsRequest.ListOffsetsPartition requested, ErrorCode error) =>
        new() { PartitionIndex = requested.PartitionIndex, ErrorCode = error };
}
