using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on partition offsets, record deletion and log directories.</summary>
public sealed class LogAdmin
{
    private readonly AdminCalls _calls;

    internal LogAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Looks up offsets at the partition leaders.</summary>
    /// <param name="specs">The offset to find in each partition.</param>
    /// <param name="readCommitted">True to stop at the last stable offset instead of the high watermark.</param>
    /// <returns>A result for each partition. The offset is -1 if no record matches.</returns>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<ListedOffset>>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> specs, bool readCommitted = false,
        CancellationToken cancellation = default) => _calls.EachAsync(
            specs.Keys,
            new ItemCall<TopicPartition, ListedOffset, ListOffsetsResponse>(
                new LeaderRoute(_calls.Cluster),
                requested => new ListOffsetsRequest
                {
                    ReplicaId = -1,
                    IsolationLevel = (sbyte)(readCommitted ? 1 : 0),
                    TimeoutMs = _calls.TimeoutMs,
                    Topics = [.. requested.ByTopic().Select(topic => new ListOffsetsRequest.ListOffsetsTopic
                    {
                        Name = topic.Topic,
                        Partitions = [.. topic.Partitions.Select(
                            index => new ListOffsetsRequest.ListOffsetsPartition
                            {
                                PartitionIndex = index,
                                Timestamp = specs[new TopicPartition(topic.Topic, index)].Timestamp,
                            })],
                    })],
                },
                (response, _) =>
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (
                        new TopicPartition(topic.Name, partition.PartitionIndex),
                        Outcome.Of(partition.ErrorCode, null, new ListedOffset(
                            partition.Offset, partition.Timestamp, partition.LeaderEpoch))))
            {
                Versions = LowestVersion(specs.Values),
            },
            cancellation);

    /// <summary>Looks up the same kind of offset in each partition.</summary>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<ListedOffset>>> ListOffsetsAsync(
        IEnumerable<TopicPartition> partitions, OffsetSpec spec, bool readCommitted = false,
        CancellationToken cancellation = default) =>
        ListOffsetsAsync(partitions.Distinct().ToDictionary(p => p, _ => spec), readCommitted, cancellation);

    /// <summary>Deletes the records before the given offsets. -1 means the high watermark.</summary>
    /// <returns>The new log start offset of each partition.</returns>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<long>>> DeleteRecordsAsync(
        IReadOnlyDictionary<TopicPartition, long> beforeOffsets, CancellationToken cancellation = default) =>
        _calls.EachAsync(
            beforeOffsets.Keys,
            new ItemCall<TopicPartition, long, DeleteRecordsResponse>(
                new LeaderRoute(_calls.Cluster),
                requested => new DeleteRecordsRequest
                {
                    TimeoutMs = _calls.TimeoutMs,
                    Topics = [.. requested.ByTopic().Select(topic => new DeleteRecordsRequest.DeleteRecordsTopic
                    {
                        Name = topic.Topic,
                        Partitions = [.. topic.Partitions.Select(
                            index => new DeleteRecordsRequest.DeleteRecordsPartition
                            {
                                PartitionIndex = index,
                                Offset = beforeOffsets[new TopicPartition(topic.Topic, index)],
                            })],
                    })],
                },
                (response, _) =>
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (
                        new TopicPartition(topic.Name, partition.PartitionIndex),
                        Outcome.Of(partition.ErrorCode, null, partition.LowWatermark))),
            cancellation);

    /// <summary>Returns the end offset of a leader epoch in each partition (KIP-101).</summary>
    /// <returns>A result for each partition. The offset is -1 if the leader does not know the epoch.</returns>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<ListedOffset>>> EndOffsetsOfEpochAsync(
        IReadOnlyDictionary<TopicPartition, int> epochs, CancellationToken cancellation = default) =>
        _calls.EachAsync(
            epochs.Keys,
            new ItemCall<TopicPartition, ListedOffset, OffsetForLeaderEpochResponse>(
                new LeaderRoute(_calls.Cluster),
                requested => new OffsetForLeaderEpochRequest
                {
                    ReplicaId = -1,
                    Topics = [.. requested.ByTopic().Select(
                        topic => new OffsetForLeaderEpochRequest.OffsetForLeaderTopic
                        {
                            Topic = topic.Topic,
                            Partitions = [.. topic.Partitions.Select(
                                index => new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
                                {
                                    Partition = index,
                                    CurrentLeaderEpoch = -1,
                                    LeaderEpoch = epochs[new TopicPartition(topic.Topic, index)],
                                })],
                        })],
                },
                (response, _) =>
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (
                        new TopicPartition(topic.Topic, partition.Partition),
                        Outcome.Of(partition.ErrorCode, null, new ListedOffset(
                            partition.EndOffset, -1, partition.LeaderEpoch)))),
            cancellation);

    /// <summary>Returns the log directories and their replicas, by node id.</summary>
    public Task<IReadOnlyDictionary<int, Outcome<IReadOnlyList<LogDirDescription>>>> DescribeDirsAsync(
        IEnumerable<int> brokers, CancellationToken cancellation = default) => _calls.EachAsync(
            brokers,
            new ItemCall<int, IReadOnlyList<LogDirDescription>, DescribeLogDirsResponse>(
                new BrokerRoute<int>(_calls.Cluster, id => id),
                _ => new DescribeLogDirsRequest { Topics = null },
                (response, requested) => [(requested[0], Outcome.Of<IReadOnlyList<LogDirDescription>>(
                    response.ErrorCode, null, [.. response.Results.Select(Dir)]))]),
            cancellation);

    /// <summary>Moves replicas to another log directory of their broker (KIP-113).</summary>
    /// <remarks><see cref="ErrorCode.ReplicaNotAvailable"/> means that the broker does not have the replica yet. It
    /// uses the directory when it creates the replica.</remarks>
    public Task<IReadOnlyDictionary<TopicPartitionReplica, Outcome>> MoveToDirAsync(
        IReadOnlyDictionary<TopicPartitionReplica, string> dirs, CancellationToken cancellation = default) =>
        _calls.EachAsync(
            dirs.Keys,
            new ItemCall<TopicPartitionReplica, bool, AlterReplicaLogDirsResponse>(
                new BrokerRoute<TopicPartitionReplica>(_calls.Cluster, replica => replica.BrokerId),
                requested => new AlterReplicaLogDirsRequest
                {
                    Dirs = [.. requested.GroupBy(replica => dirs[replica]).Select(
                        dir => new AlterReplicaLogDirsRequest.AlterReplicaLogDir
                        {
                            Path = dir.Key,
                            Topics = [.. dir.Select(replica => replica.Partition).ByTopic().Select(
                                topic => new AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic
                                {
                                    Name = topic.Topic,
                                    Partitions = [.. topic.Partitions],
                                })],
                        })],
                },
                (response, requested) =>
                    from topic in response.Results
                    from partition in topic.Partitions
                    select (
                        new TopicPartitionReplica(
                            new TopicPartition(topic.TopicName, partition.PartitionIndex), requested[0].BrokerId),
                        Items.Done(partition.ErrorCode)))
            {
                CanRetry = (error, _) => error != ErrorCode.ReplicaNotAvailable && AdminCalls.CanRetry(error),
            },
            cancellation).WithoutValuesAsync();

    /// <summary>Returns the tiered partitions that each broker leads, of a topic or of all for null.</summary>
    internal Task<IReadOnlyDictionary<int, Outcome<TierSizes[]>>> DescribeTiersAsync(
        IEnumerable<int> brokers, string? topic, CancellationToken cancellation) => _calls.EachAsync(
            brokers,
            new ItemCall<int, TierSizes[], DescribeLogDirsResponse>(
                new BrokerRoute<int>(_calls.Cluster, id => id), _ => OwnRequests.Tiers(topic),
                (response, requested) =>
                    [(requested[0], Outcome.Of(
                        response.ErrorCode, null, OwnMessages.Tiers.Response.Read(response.UnknownTags) ?? []))]),
            cancellation);

    /// <summary>Returns a broker's incarnation, the random id with which its process has registered, for the owner
    /// token in the remote store (see docs/internals/tiering.md). Returns null if the broker keeps no such
    /// token.</summary>
    internal Task<string?> TierIncarnationAsync(int broker, CancellationToken cancellation) =>
        _calls.BrokerAsync<DescribeLogDirsResponse, string?>(
            broker, OwnRequests.TierIncarnation(),
            response => Outcome.Of(
                response.ErrorCode, null, OwnMessages.TierIncarnation.Response.Read(response.UnknownTags)),
            cancellation);

    /// <summary>Makes a broker check the next part of its logs for corruption. Returns null if the broker does not
    /// support this request.</summary>
    internal Task<VerifyResultData?> VerifyAsync(int broker, VerifyData step, CancellationToken cancellation) =>
        _calls.BrokerAsync<DescribeLogDirsResponse, VerifyResultData?>(
            broker, OwnRequests.Verify(step),
            response => Outcome.Of(response.ErrorCode, null, OwnMessages.Verify.Response.Read(response.UnknownTags)),
            cancellation);

    /// <summary>Lists a broker's corrupt records, or makes it give them up as lost. Returns null if the broker does not
    /// support this request.</summary>
    internal Task<AcceptLossResultData?> AcceptLossAsync(
        int broker, AcceptLossData request, CancellationToken cancellation) =>
        _calls.BrokerAsync<DescribeLogDirsResponse, AcceptLossResultData?>(
            broker, OwnRequests.AcceptLoss(request),
            response => Outcome.Of(
                response.ErrorCode, null, OwnMessages.AcceptLoss.Response.Read(response.UnknownTags)),
            cancellation);

    // An older broker would treat a newer special timestamp as an ordinary time.
    private static VersionRange LowestVersion(IEnumerable<OffsetSpec> specs) =>
        new(specs.Select(spec => spec.LowestVersion).DefaultIfEmpty((short)1).Max(), short.MaxValue);

    internal static LogDirDescription Dir(DescribeLogDirsResponse.DescribeLogDirsResult dir) => new(
        dir.LogDir, new Outcome(dir.ErrorCode, null), dir.TotalBytes, dir.UsableBytes, dir.IsCordoned,
        [.. from topic in dir.Topics
            from partition in topic.Partitions
            select new LogDirReplica(
                new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionSize,
                partition.OffsetLag, partition.IsFutureKey)]);
}
