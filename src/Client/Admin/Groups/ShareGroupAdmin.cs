using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using StartOffsets = System.Collections.Generic.IReadOnlyDictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.Admin.Outcome<KRaftSharp.Client.Admin.ShareOffset>>;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on the start offsets of share groups (KIP-932).</summary>
public sealed class ShareGroupAdmin
{
    private readonly AdminCalls _calls;

    internal ShareGroupAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns a group's start offset and lag for each partition.</summary>
    /// <param name="partitions">The partitions to include; null for all that the group has read.</param>
    /// <exception cref="KafkaException">The group does not exist.</exception>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome<ShareOffset>>> ListOffsetsAsync(
        string group, IEnumerable<TopicPartition>? partitions = null, CancellationToken cancellation = default) =>
        _calls.CoordinatorAsync<
            DescribeShareGroupOffsetsResponse, IReadOnlyDictionary<TopicPartition, Outcome<ShareOffset>>>(
            CoordinatorKind.Group, group,
            new DescribeShareGroupOffsetsRequest
            {
                Groups =
                [
                    new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup
                    {
                        GroupId = group,
                        Topics = partitions is null
                            ? null
                            : [.. partitions.ByTopic().Select(
                                topic => new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic
                                {
                                    TopicName = topic.Topic,
                                    Partitions = [.. topic.Partitions],
                                })],
                    },
                ],
            },
            Read, cancellation);

    /// <summary>Sets the start offsets of an empty group.</summary>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome>> AlterOffsetsAsync(
        string group, IReadOnlyDictionary<TopicPartition, long> startOffsets,
        CancellationToken cancellation = default) => _calls.EachAsync(
            startOffsets.Keys,
            new ItemCall<TopicPartition, bool, AlterShareGroupOffsetsResponse>(
                new GroupRoute<TopicPartition>(_calls.Cluster, group),
                requested => new AlterShareGroupOffsetsRequest
                {
                    GroupId = group,
                    Topics = [.. requested.ByTopic().Select(
                        topic => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic
                        {
                            TopicName = topic.Topic,
                            Partitions = [.. topic.Partitions.Select(
                                index => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition
                                {
                                    PartitionIndex = index,
                                    StartOffset = startOffsets[new TopicPartition(topic.Topic, index)],
                                })],
                        })],
                },
                (response, requested) => response.ErrorCode != ErrorCode.None
                    ? requested.Select(key => (key, Items.Done(response.ErrorCode, response.ErrorMessage)))
                    : from topic in response.Responses
                      from partition in topic.Partitions
                      select (
                          new TopicPartition(topic.TopicName, partition.PartitionIndex),
                          Items.Done(partition.ErrorCode, partition.ErrorMessage))),
            cancellation).WithoutValuesAsync();

    /// <summary>Deletes an empty group's offsets for the given topics.</summary>
    public Task<IReadOnlyDictionary<string, Outcome>> DeleteOffsetsAsync(
        string group, IEnumerable<string> topics, CancellationToken cancellation = default) => _calls.EachAsync(
            topics,
            new ItemCall<string, bool, DeleteShareGroupOffsetsResponse>(
                new GroupRoute<string>(_calls.Cluster, group),
                requested => new DeleteShareGroupOffsetsRequest
                {
                    GroupId = group,
                    Topics = [.. requested.Select(
                        name => new DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic
                        {
                            TopicName = name,
                        })],
                },
                (response, requested) => response.ErrorCode != ErrorCode.None
                    ? requested.Select(key => (key, Items.Done(response.ErrorCode, response.ErrorMessage)))
                    : response.Responses.Select(
                        topic => (topic.TopicName, Items.Done(topic.ErrorCode, topic.ErrorMessage)))),
            cancellation).WithoutValuesAsync();

    /// <summary>Reads all start offsets of many groups, with one request to each coordinator.</summary>
    internal Task<IReadOnlyDictionary<string, Outcome<StartOffsets>>> OffsetsOfAsync(
        GroupListing[] groups, CancellationToken cancellation) => _calls.EachAsync(
            groups.Select(group => group.Id),
            new ItemCall<string, StartOffsets, DescribeShareGroupOffsetsResponse>(
                GroupRequests.RouteOf(_calls, groups),
                ids => new DescribeShareGroupOffsetsRequest
                {
                    Groups = [.. ids.Select(id =>
                        new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup
                        {
                            GroupId = id,
                            Topics = null,
                        })],
                },
                (response, _) => response.Groups.Select(group => (group.GroupId, StartsOf(group)))),
            cancellation);

    private static Outcome<StartOffsets> Read(DescribeShareGroupOffsetsResponse response) =>
        response.Groups is [var found]
            ? StartsOf(found)
            : Outcome.Failed<StartOffsets>(ErrorCode.UnknownServerError, "the response omits the group");

    private static Outcome<StartOffsets> StartsOf(
        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup found) => Outcome.Of<StartOffsets>(
            found.ErrorCode, found.ErrorMessage,
            (from topic in found.Topics
             from partition in topic.Partitions
             select KeyValuePair.Create(
                 new TopicPartition(topic.TopicName, partition.PartitionIndex),
                 Outcome.Of(
                     partition.ErrorCode, partition.ErrorMessage,
                     new ShareOffset(partition.StartOffset, partition.LeaderEpoch, partition.Lag))))
                .ToDictionary());
}
