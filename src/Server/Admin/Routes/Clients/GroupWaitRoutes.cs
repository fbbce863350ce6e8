using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Waiting;
using AclOperation = KRaftSharp.Quorum.Acls.AclOperation;
using AclResourceType = KRaftSharp.Quorum.Acls.AclResourceType;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>The route that waits for a group.</summary>
internal sealed class GroupWaitRoutes(AdminServices services) : IGroupSource
{
    private readonly WaitLimit _limit = new(services.Time);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/groups/{group_id}/wait", Right.DescribeGroup,
            "Waits until a group has committed every record. After the timeout, 408 gives its lag and members.",
            WaitAsync)
        {
            IsWait = true,
            Success = 204,
            Query =
            [
                new("assigned", "integer", "Wait instead until this many members have joined and are assigned."),
                new("topic", "string", "The topics to catch up on, comma-separated (default: those that it reads)."),
                WaitLimit.Query,
            ],
        },
    ];

    public Task<GroupDescription?> DescribeAsync(string group, CancellationToken cancellation) => AskAsync(async () =>
        await services.Groups.FindAsync(group) is { } listed ? Of(await services.Groups.DescribeAsync(listed)) : null);

    public Task<Dictionary<TopicPartition, GroupOffset>> OffsetsAsync(
        GroupDescription group, CancellationToken cancellation) =>
        AskAsync(async () => group.Type == GroupType.Share
            ? (await services.Shares.DescribeAsync(group.Id))
                .ToDictionary(one => Of(one.Key), one => new GroupOffset(one.Value.Start, one.Value.Lag))
            : (await services.Groups.CommittedAsync(group.Id))
                .ToDictionary(one => Of(one.Key), one => new GroupOffset(one.Value)));

    public Task<Dictionary<TopicPartition, (long Start, long End)?>> RangesAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellation) => AskAsync(async () =>
        {
            (string, int)[] partitions =
            [
                .. from name in topics.Distinct()
                   from index in services.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Keys : []
                   select (name, index),
            ];
            var starts = await services.Offsets.ListAsync(partitions, OffsetCalls.Earliest);
            var ends = await services.Offsets.ListAsync(partitions, OffsetCalls.Latest);
            return partitions.ToDictionary(
                Of,
                one => starts.TryGetValue(one, out long start) && ends.TryGetValue(one, out long end)
                    ? (start, end)
                    : ((long, long)?)null);
        });

    public async Task<bool> HasRecordAsync(
        TopicPartition partition, long start, long end, CancellationToken cancellation) =>
        await services.Unread.FindAsync(partition.Topic, partition.Partition, start, end, cancellation)
            is not { Exists: false };

    private static TopicPartition Of((string Topic, int Partition) key) => new(key.Topic, key.Partition);

    private static GroupDescription Of(AdminGroupDescription found) =>
        new(found.Group.Id, Enum.TryParse(found.Group.Type, ignoreCase: true, out GroupType type) ? type : default)
        {
            State = found.Group.State,
            Members = [.. found.Members.Select(one =>
                new GroupMember(one.Id, one.ClientId, one.Host) { Assignment = [.. one.Assignment.Select(Of)] })],
        };

    // Converts a retriable error to a KafkaException, as a client would throw it. GroupWait goes on waiting after
    // those.
    private static async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (AdminHttpException error) when (ErrorCodes.IsRetriable(error.Error))
        {
            throw new KafkaException(error.Error, error.Message);
        }
    }

    private async ValueTask<AdminResponse> WaitAsync(AdminCall call)
    {
        string[] topics = call.Query("topic")?.Split(',') ?? [];
        Array.ForEach(topics, topic => call.Caller.Require(AclOperation.Describe, AclResourceType.Topic, topic));
        int? members = call.Query("assigned") is null ? null : (int)call.QueryLong("assigned", 1, 1, int.MaxValue);
        GroupWait wait = new(call.Route("group_id"), members, topics);
        try
        {
            await _limit.RunAsync(
                call, limit => wait.RunAsync(this, services.Time, limit),
                () => string.Join("; ", [$"{wait}", .. wait.Lines().Select(line => line.Trim())]));
        }
        catch (KafkaException error)
        {
            throw AdminHttpException.Of(error.Code, error.Message);
        }

        return AdminResponse.NoContent;
    }
}
