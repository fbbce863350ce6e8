using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Looks up log offsets at the partition leaders.</summary>
internal sealed class OffsetCalls(KafkaGateway kafka, TimeProvider time)
{
    public const long Latest = PeerMessages.Latest;
    public const long Earliest = PeerMessages.Earliest;

    private const int DebuggingReplica = -2;
    private const int MaxAttempts = 7;

    /// <summary>Returns each partition's offset for a timestamp. Omits partitions without a leader.</summary>
    /// <param name="timestamp">See <see cref="PeerMessages.ListOffsets"/>.</param>
    /// <param name="isUncommitted">True to return the leader's log end instead of the high watermark.</param>
    /// <param name="isStable">True to end at the last stable offset.</param>
    /// <exception cref="AdminHttpException">A lookup by time fails in tiered storage.</exception>
    public async Task<IReadOnlyDictionary<(string Topic, int Partition), long>> ListAsync(
        IEnumerable<(string Topic, int Partition)> partitions, long timestamp, bool isUncommitted = false,
        bool isStable = false)
    {
        Dictionary<(string, int), long> offsets = [];
        List<(string Topic, int Partition)> missing = [.. partitions];
        Backoff backoff = new(time, firstMs: 50, maxMs: 400) { MaxAttempts = MaxAttempts };
        do
        {
            Lookup[][] lookups = await Task.WhenAll(missing.GroupBy(LeaderOf).Where(led => led.Key >= 0)
                .Select(led => CallAsync(led.Key, led, timestamp, isUncommitted, isStable)));
            missing.Clear();
            foreach (Lookup lookup in lookups.SelectMany(ofLeader => ofLeader))
            {
                if (lookup.Error == ErrorCode.None)
                {
                    offsets[lookup.Key] = lookup.Offset;
                }
                else if (IsLeaderChanging(lookup))
                {
                    missing.Add(lookup.Key);
                }
                else if (timestamp >= 0 && kafka.IsTiered(lookup.Key.Topic) && lookup.Error
                    is ErrorCode.UnknownServerError or ErrorCode.RequestTimedOut or ErrorCode.ReplicaNotAvailable)
                {
                    throw AdminHttpException.OfStore(lookup.Error, $"Broker {lookup.Leader} cannot search "
                        + $"{lookup.Key.Topic}-{lookup.Key.Partition} by time in tiered storage");
                }
            }
        }
        while (missing.Count > 0 && await backoff.WaitAsync());
        return offsets;
    }

    /// <summary>Returns the first and the end offset of each partition. They are null without a leader.</summary>
    public async Task<Dictionary<(string, int), (long? Start, long? End)>> RangesAsync((string, int)[] partitions)
    {
        var found = await Task.WhenAll(ListAsync(partitions, Earliest), ListAsync(partitions, Latest));
        return partitions.ToDictionary(one => one, one => (At(0, one), At(1, one)));

        long? At(int side, (string, int) partition) => found[side].TryGetValue(partition, out long at) ? at : null;
    }

    private async Task<Lookup[]> CallAsync(
        int leader, IEnumerable<(string, int)> partitions, long timestamp, bool isUncommitted, bool isStable)
    {
        ListOffsetsRequest request = PeerMessages.ListOffsets(partitions, timestamp);
        request.ReplicaId = isUncommitted ? DebuggingReplica : request.ReplicaId;
        request.IsolationLevel = (sbyte)(isStable ? 1 : 0);
        try
        {
            return await kafka.CallAsync(leader, request, (ListOffsetsResponse response) =>
                PeerMessages.OffsetsOf(response)
                    .Select(one => new Lookup((one.Topic, one.Partition), leader, one.Error, one.Offset)).ToArray());
        }
        catch (AdminHttpException)
        {
            return [.. partitions.Select(key => new Lookup(key, leader, ErrorCode.NetworkException, -1))];
        }
    }

    private int LeaderOf((string Topic, int Partition) key) =>
        kafka.Image.Topics.Partition(key.Topic, key.Partition)?.Leader ?? -1;

    private bool IsLeaderChanging(Lookup lookup) => LeaderOf(lookup.Key) != lookup.Leader
        || lookup.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.OffsetNotAvailable;

    private readonly record struct Lookup((string Topic, int Partition) Key, int Leader, ErrorCode Error, long Offset);
}
