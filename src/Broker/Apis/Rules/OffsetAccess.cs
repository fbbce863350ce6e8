using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for the offsets of consumer groups and share groups: first the group, then each topic.</summary>
internal static class OffsetAccess
{
    private const short FirstFetchWithSeveralGroups = 8;
    private const short FirstVersionWithIds = 10;
    private const ErrorCode Error = ErrorCode.TopicAuthorizationFailed;

    private static readonly string Message = ErrorCodes.KafkaMessage(Error);

    public static ValueTask<IApiMessage?> Commit(RequestAccess access, OffsetCommitRequest request) =>
        access.Group(AclOperation.Read, request.GroupId) is { } denial ? access.Reject(denial) : access.PassAllowed(
            request.Topics, topic => access.Topic(AclOperation.Read, topic.Name, topic.TopicId, FirstVersionWithIds),
            static (OffsetCommitResponse response) => response.Topics);

    public static ValueTask<IApiMessage?> Fetch(RequestAccess access, OffsetFetchRequest request) =>
        access.Version >= FirstFetchWithSeveralGroups ? FetchGroups(access, request) : FetchGroup(access, request);

    private static ValueTask<IApiMessage?> FetchGroup(RequestAccess access, OffsetFetchRequest request) =>
        access.Group(AclOperation.Describe, request.GroupId) is { } denial ? access.Reject(denial)
        : access.PassAsync((OffsetFetchResponse response) =>
        {
            if (request.Topics is null)
            {
                response.Topics.RemoveAll(topic => access.Hides(topic.Name));
                return;
            }

            foreach (var topic in response.Topics.Where(it => access.Topic(AclOperation.Describe, it.Name) is not null))
            {
                topic.Partitions = topic.Partitions.ConvertAll<OffsetFetchResponse.OffsetFetchResponsePartition>(
                    static it => new() { PartitionIndex = it.PartitionIndex, CommittedOffset = -1, ErrorCode = Error });
            }
        });

    public static ValueTask<IApiMessage?> Delete(RequestAccess access, OffsetDeleteRequest request) =>
        Change(
            access, access.Group(AclOperation.Delete, request.GroupId), request.Topics, static topic => topic.Name,
            static (OffsetDeleteResponse response) => response.ErrorCode == ErrorCode.None ? response.Topics : [],
            static topic => new()
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ConvertAll<OffsetDeleteResponse.OffsetDeleteResponsePartition>(
                    partition => new() { PartitionIndex = partition.PartitionIndex, ErrorCode = Error }),
            });

    public static ValueTask<IApiMessage?> Alter(RequestAccess access, AlterShareGroupOffsetsRequest request) =>
        Change(
            access, access.Group(AclOperation.Read, request.GroupId), request.Topics, static topic => topic.TopicName,
            static (AlterShareGroupOffsetsResponse all) => all.ErrorCode == ErrorCode.None ? all.Responses : [],
            topic => new()
            {
                TopicName = topic.TopicName,

                // Kafka reveals the id of a denied topic in this response, so this does too.
                TopicId = access.Topics.TryGet(topic.TopicName, out TopicImage? known) ? known.Id : Uuid.Zero,
                Partitions = topic.Partitions.ConvertAll(static partition =>
                    new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition
                    { PartitionIndex = partition.PartitionIndex, ErrorCode = Error, ErrorMessage = Message }),
            });

    public static ValueTask<IApiMessage?> Delete(RequestAccess access, DeleteShareGroupOffsetsRequest request) =>
        Change(
            access, access.Group(AclOperation.Delete, request.GroupId), request.Topics, static topic => topic.TopicName,
            static (DeleteShareGroupOffsetsResponse all) => all.ErrorCode == ErrorCode.None ? all.Responses : [],
            static topic => new() { TopicName = topic.TopicName, ErrorCode = Error, ErrorMessage = Message });

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, DescribeShareGroupOffsetsRequest request)
    {
        HashSet<string> wantsAll = [.. request.Groups.Where(it => it.Topics is null).Select(it => it.GroupId)];
        return access.PassAllowed(
            request.Groups, group => access.Group(AclOperation.Describe, group.GroupId),
            static (DescribeShareGroupOffsetsResponse response) => response.Groups,
            response => response.Groups.ForEach(group =>
            {
                RequestAccess check = wantsAll.Contains(group.GroupId) ? access.Silent : access;
                var denied = RequestAccess.TakeDenied(
                    group.Topics, topic => check.Topic(AclOperation.Describe, topic.TopicName));
                foreach ((var topic, _) in wantsAll.Contains(group.GroupId) ? [] : denied ?? [])
                {
                    topic.TopicId = Uuid.Zero;
                    topic.Partitions = topic.Partitions.ConvertAll(static partition =>
                        new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition
                        {
                            PartitionIndex = partition.PartitionIndex,
                            StartOffset = -1,
                            ErrorCode = Error,
                            ErrorMessage = Message,
                        });
                    group.Topics.Add(topic);
                }
            }));
    }

    private static ValueTask<IApiMessage?> FetchGroups(RequestAccess access, OffsetFetchRequest request)
    {
        HashSet<string> wantsAll = [.. request.Groups.Where(it => it.Topics is null).Select(it => it.GroupId)];
        return access.PassAllowed(
            request.Groups, group => access.Group(AclOperation.Describe, group.GroupId),
            static (OffsetFetchResponse response) => response.Groups,
            response => response.Groups.ForEach(group =>
            {
                RequestAccess check = wantsAll.Contains(group.GroupId) ? access.Silent : access;
                var denied = RequestAccess.TakeDenied(group.Topics, topic =>
                    check.Topic(AclOperation.Describe, topic.Name, topic.TopicId, FirstVersionWithIds));
                foreach ((var topic, Denial denial) in wantsAll.Contains(group.GroupId) ? [] : denied ?? [])
                {
                    topic.Partitions = topic.Partitions.ConvertAll(partition =>
                        new OffsetFetchResponse.OffsetFetchResponsePartitions
                        { PartitionIndex = partition.PartitionIndex, CommittedOffset = -1, ErrorCode = denial.Error });
                    group.Topics.Add(topic);
                }
            }));
    }

    /// <summary>Requires READ on each topic, for the APIs that report the group's error at the top level.</summary>
    private static ValueTask<IApiMessage?> Change<TTopic, TResponse, TResult>(
        RequestAccess access, Denial? groupDenial, List<TTopic> topics, Func<TTopic, string> nameOf,
        Func<TResponse, List<TResult>> resultsOf, Func<TTopic, TResult> errorOf)
        where TResponse : IApiMessage
    {
        if (groupDenial is not null)
        {
            return access.Reject(groupDenial);
        }

        var denied = RequestAccess.TakeDenied(topics, topic => access.Topic(AclOperation.Read, nameOf(topic)));
        return access.PassAsync((TResponse response) =>
            resultsOf(response).AddRange((denied ?? []).Select(topic => errorOf(topic.Item))));
    }
}
