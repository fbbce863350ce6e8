using System.Collections.Concurrent;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using Lack = KRaftSharp.Quorum.Metadata.Lack;
using LackList = KRaftSharp.Quorum.Metadata.LackList;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Writes a restore into a KRaftSharp cluster, and keeps the offsets.</summary>
/// <remarks>A producer cannot choose offsets. So the restore uses messages of our own, with which a leader appends
/// batches as they are, like a follower. They travel as a tagged field of WriteTxnMarkers, because Apache Kafka ignores
/// an unknown field, but closes the connection for an unknown API. The topics are closed to producers until the last
/// step opens them all at once. See docs/internals/mirror.md, and "Our own messages" in
/// docs/internals/protocol.md.</remarks>
internal sealed class SameOffsetsTarget(ClusterLink link) : ClusterTarget(link)
{
    private const string RetentionKey = "retention.ms";

    private readonly ConcurrentDictionary<string, RestoreResultData.Topic> _topics = new();

    // One for each request in flight. The shared pool would keep a megabyte for each thread that has ended a request.
    private readonly ConcurrentStack<PooledBytes> _buffers = new();
    private IReadOnlyCollection<string> _resumed = [];
    private string _id = "";

    public override bool KeepsOffsets => true;

    public override async Task<IReadOnlyCollection<string>> ListUnfinishedAsync(
        string id, CancellationToken cancellation) =>
        (await StepAsync(RestoreRequests.Describe(id), cancellation)).Topics.ConvertAll(topic => topic.Name);

    protected override async Task CreateMissingAsync(
        string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        (_id, _resumed) = (id, await ListUnfinishedAsync(id, cancellation));
        foreach (List<NewTopic> some in await MissingAsync(id, topics, cancellation))
        {
            CreateTopicsRequest creation = new() { Topics = some.ConvertAll(TopicRequests.Creatable) };
            await StepAsync(RestoreRequests.Begin(id, creation), cancellation);
        }

        (await StepAsync(RestoreRequests.Describe(id), cancellation)).Topics.ForEach(one => _topics[one.Name] = one);
    }

    public override async Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation)
    {
        try
        {
            return await AppendAsync(partition, start, 0, default, cancellation);
        }
        catch (KafkaException error) when (
            error.Code == ErrorCode.PolicyViolation && _resumed.Contains(partition.Topic))
        {
            // The topic belongs to this restore and takes no records, so an earlier run has begun to finish it.
            return null;
        }
    }

    protected override Task<long> WriteAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation) =>
        PieceRequests.SendAsync(
            end, batches, (from, part, hasMore) => SendAsync(partition, start, from, part, hasMore, cancellation));

    private async Task<long> SendAsync(
        TopicPartition partition, long start, long end, ReadOnlyMemory<byte> batches, bool hasMore,
        CancellationToken cancellation)
    {
        RestoreData.Append append = new()
        {
            TopicId = _topics.GetValueOrDefault(partition.Topic)?.TopicId ?? throw new BackupException(
                $"the topic {partition.Topic} was deleted or finished by another command", "run this one again"),
            PartitionIndex = partition.Partition,
            FromOffset = end,
            LogStartOffset = start,
            Batches = batches,
            HasMore = hasMore,
        };
        PooledBytes buffer = _buffers.TryPop(out PooledBytes? free) ? free : new();
        WriteTxnMarkersRequest request = RestoreRequests.Append(_id, [append], buffer);
        long newEnd = await Link.WithLeaderAsync(
            partition,
            async leader =>
            {
                using BrokerResponse response = await leader.SendAsync(request, VersionRange.All);
                RestoreResultData.AppendResult result = ResultOf(response).Appends[0];
                ClusterLink.ThrowIfFailed(partition, result.ErrorCode, result.ErrorMessage);
                return result.EndOffset;
            },
            cancellation, isWrite: true);

        // After a cancellation, the connection may still hold the request. So only a success frees the buffer.
        buffer.Clear();
        _buffers.Push(buffer);
        return newEnd;
    }

    public override async Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation)
    {
        // The plan turns retention off for a topic whose records are so old that they would be deleted at once. They
        // can have become that old since an earlier run created the topic, so the setting is repeated here.
        foreach (NewTopic topic in topics.Where(
            one => one.Configs[RetentionKey] == "-1" && _resumed.Contains(one.Name)))
        {
            await Link.RetryAsync(
                () => Link.Admin.Configs.AlterAsync(
                    ConfigResource.Topic(topic.Name), [ConfigChange.Set(RetentionKey, "-1")], false, cancellation),
                cancellation);
        }

        IEnumerable<RestoreData.InheritedLacks> inherited =
            lacks.Select(one => new RestoreData.InheritedLacks { Topic = one.Key, Entries = LackList.Encode(one) });
        await StepAsync(RestoreRequests.Finish(id, [.. inherited]), cancellation);
    }

    private static RestoreResultData ResultOf(BrokerResponse response)
    {
        RestoreResultData? result = RestoreRequests.ResultOf(response.Message!);
        if (result is null or { ErrorCode: ErrorCode.UnsupportedVersion })
        {
            throw Unsupported(result?.ErrorMessage);
        }

        return result.ErrorCode == ErrorCode.None
            ? result
            : throw new KafkaException(result.ErrorCode, result.ErrorMessage);
    }

    private static BackupException Unsupported(string? reason) => new(
        "this cluster cannot keep the offsets: "
        + (reason ?? "a broker is not KRaftSharp"),
        "add --new-offsets to restore the committed records with new offsets");

    private Task<RestoreResultData> StepAsync(WriteTxnMarkersRequest step, CancellationToken cancellation) =>
        Link.RetryAsync(
            async () =>
            {
                try
                {
                    using BrokerResponse response = await Link.SendToAnyAsync(step, cancellation);
                    return ResultOf(response);
                }
                catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
                {
                    throw Unsupported(null);
                }
            },
            cancellation);
}
