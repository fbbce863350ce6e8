using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Asks the source cluster during a <c>Promotion</c> whether the copies have all its records. What this
/// cluster's leaders have heard from the source is not enough: it can come from a deposed leader, or from one whose
/// high watermark is behind (KIP-207).</summary>
internal sealed class SourceComparison(SourceCluster source) : IDisposable
{
    // One broker can be cut off from its controller, and take itself for the leader.
    private const int BrokersAsked = 2;

    private readonly Dictionary<int, SourceChannel> _channels = [];

    /// <summary>Returns the first difference, or null.</summary>
    /// <param name="reports">One for each partition.</param>
    public async Task<string?> CompareAsync(List<TopicCopy> topics, ILookup<Uuid, CopyReportData.Report> reports)
    {
        List<Led> partitions =
        [
            .. from one in topics
               from report in reports[one.Topic.Id]
               select new Led(new SourcePartition(one.Topic.Name, report.PartitionIndex, report.CheckedEpoch), report),
        ];
        SourceMetadata? metadata = null;
        for (int asked = 0; asked < Math.Min(BrokersAsked, metadata?.Brokers.Count ?? 1); asked++)
        {
            if (asked > 0)
            {
                source.Rotate();
            }

            metadata = await source.DescribeAsync(topics.ConvertAll(static one => one.Topic.Name));
            if (metadata is not { } view)
            {
                return source.Error.Message;
            }

            if ((topics.Select(one => Compare(one.Topic, one.Copy, view)).FirstOrDefault(IsFound)
                ?? partitions.Select(one => Compare(one.At, view)).FirstOrDefault(IsFound)) is { } difference)
            {
                return difference;
            }
        }

        foreach (IGrouping<int, Led> same in partitions.GroupBy(one => metadata!.Partition(NameOf(one.At))!.LeaderId))
        {
            if (await CompareOffsetsAsync(metadata!.Brokers[same.Key], [.. same]) is { } difference)
            {
                return difference;
            }
        }

        return null;
    }

    public void Dispose()
    {
        foreach (SourceChannel channel in _channels.Values)
        {
            channel.Dispose();
        }

        source.Dispose();
    }

    private static bool IsFound(string? difference) => difference is not null;

    private static TopicPartition NameOf(SourcePartition partition) => new(partition.Topic, partition.Index);

    private static string? Compare(TopicImage topic, CopiedTopic copy, SourceMetadata metadata) =>
        metadata.Topic(topic.Name) switch
        {
            { ErrorCode: not ErrorCode.None and var error } =>
                $"The source has responded with {ErrorCodes.KafkaName(error)} for topic {topic.Name}.",
            _ when metadata.IsReplaced(topic.Name, copy.SourceTopicId) =>
                $"Topic {topic.Name} was deleted and created again at the source.",
            { Partitions.Count: var count } when count != topic.Partitions.Count =>
                $"Topic {topic.Name} has {count} partitions at the source, and {topic.Partitions.Count} here.",
            _ => null,
        };

    private static string? Compare(SourcePartition partition, SourceMetadata metadata) =>
        metadata.LeaderOf(NameOf(partition)) is null
        || metadata.Partition(NameOf(partition))!.LeaderEpoch > partition.LeaderEpoch
            ? $"The leader of {NameOf(partition)} is missing or changing at the source."
            : null;

    private static string? Compare(
        TopicPartition name, CopyReportData.Report report, ListOffsetsResponse.ListOffsetsPartitionResponse? start,
        ListOffsetsResponse.ListOffsetsPartitionResponse? end) => (start, end) switch
        {
            (not { ErrorCode: ErrorCode.None }, _) or (_, not { ErrorCode: ErrorCode.None }) =>
                $"The source cannot tell the offsets of {name} at the moment.",
            _ when end.Offset != report.EndOffset =>
                $"Partition {name} ends at offset {end.Offset} at the source, and at {report.EndOffset} here. Stop "
                + "the producers of the source.",
            _ when start.Offset > report.StartOffset => $"The log start of {name} has not arrived yet.",
            _ => null,
        };

    private async Task<string?> CompareOffsetsAsync(PeerEndpoint leader, List<Led> partitions)
    {
        bool isConnected = _channels.TryGetValue(leader.NodeId, out SourceChannel? channel);
        channel = _channels[leader.NodeId] = channel ?? source.Open(leader);
        List<SourcePartition> asked = partitions.ConvertAll(static one => one.At);
        if ((isConnected || await channel.ConnectAsync())
            && await channel.ListOffsetsAsync(asked, PeerMessages.Earliest) is { } starts
            && await channel.ListOffsetsAsync(asked, PeerMessages.Latest) is { } ends)
        {
            return (from one in partitions
                    let name = NameOf(one.At)
                    select Compare(name, one.Report, starts.GetValueOrDefault(name), ends.GetValueOrDefault(name)))
                .FirstOrDefault(IsFound);
        }

        _channels.Remove(leader.NodeId);
        channel.Dispose();
        return channel.Error!.Message;
    }

    private sealed record Led(SourcePartition At, CopyReportData.Report Report);
}
