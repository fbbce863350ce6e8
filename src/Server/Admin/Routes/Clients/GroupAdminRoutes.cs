using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>Routes that describe and delete groups of all types, and reset their offsets.</summary>
internal sealed class GroupAdminRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/groups", Right.PerItem, "All groups: classic, consumer, share and streams.", ListAsync)
        { Response = AdminJson.Default.IReadOnlyListGroupSummary },
        new("GET", "/v1/groups/{group_id}", Right.DescribeGroup, "A group: members, assignments, lag.", GetAsync)
        { Response = AdminJson.Default.GroupData },
        new("DELETE", "/v1/groups/{group_id}", Right.DeleteGroup, "Deletes a group without members.", DeleteAsync)
        { Success = 204, Query = [AdminQuery.DryRun] },
        new("POST", "/v1/groups/{group_id}/offsets:reset", Right.ReadGroup,
            "Resets the offsets of a group without members. Returns the old and new offsets.", ResetAsync)
        {
            Body = AdminJson.Default.ResetOffsetsBody, Response = AdminJson.Default.IReadOnlyListOffsetChange,
            Query = [AdminQuery.DryRun],
        },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call)
    {
        IReadOnlyList<GroupSummary> groups = [.. (await services.Groups.ListAsync()).Select(group =>
            new GroupSummary(group.Id, group.Type, group.State, group.ProtocolType, group.Coordinator))];
        return AdminResponse.Ok(groups, AdminJson.Default.IReadOnlyListGroupSummary);
    }

    private async ValueTask<AdminResponse> GetAsync(AdminCall call)
    {
        AdminGroupDescription group = await services.Groups.DescribeAsync(call.Route("group_id"));
        IReadOnlyList<PartitionLag> lags = await services.Lags.OfAsync(group);
        return AdminResponse.Ok(
            new GroupData(
                group.Group.Id, group.Group.Type, group.Group.State, group.Group.Coordinator, group.Assignor,
                group.Epoch,
                [.. group.Members.Select(member => new GroupMemberData(
                    member.Id, member.InstanceId, member.ClientId, member.Host, member.Epoch,
                    [.. member.Assignment.Select(one => new PartitionBody(one.Topic, one.Partition))]))],
                [.. lags.Select(lag => new GroupLagData(
                    lag.Topic, lag.Partition, lag.Current, lag.End, lag.Lag, lag.Owner?.Id))],
                lags.Sum(lag => lag.Lag)),
            AdminJson.Default.GroupData);
    }

    private async ValueTask<AdminResponse> DeleteAsync(AdminCall call)
    {
        AdminGroupDescription group = await services.Groups.DescribeAsync(call.Route("group_id"));
        if (group.Members.Count > 0)
        {
            throw AdminHttpException.Of(
                ErrorCode.NonEmptyGroup, $"Group {group.Group.Id} has members: stop them before deleting it");
        }

        if (!call.IsDryRun)
        {
            await services.Groups.DeleteAsync(group.Group.Id);
        }

        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> ResetAsync(AdminCall call)
    {
        string group = call.Route("group_id");
        ResetOffsetsBody body = await call.ReadAsync(AdminJson.Default.ResetOffsetsBody);
        foreach (string topic in body.Topics ?? [])
        {
            call.Caller.Require(AclOperation.Read, AclResourceType.Topic, topic);
        }

        ListedGroup? listed = await services.Groups.FindAsync(group);
        if (listed is null && body.Topics is not { Count: > 0 })
        {
            throw AdminHttpException.Of(
                ErrorCode.GroupIdNotFound, $"Group {group} not found. To create it, name its topics in the body.");
        }

        bool isShare = listed?.IsShare == true;
        if (call.IsDryRun && listed is not null && (await services.Groups.DescribeAsync(listed)).Members.Count > 0)
        {
            throw AdminHttpException.Of(
                isShare ? ErrorCode.NonEmptyGroup : ErrorCode.UnknownMemberId,
                $"Group {group} has members: stop them before changing its offsets");
        }

        var committed = isShare
            ? (await services.Shares.DescribeAsync(group)).Where(state => state.Value.Start >= 0).ToDictionary(
                state => state.Key, state => new CommittedPosition(state.Value.Start, -1, null))
            : await services.Groups.CommittedAsync(group);
        List<(string Topic, int Partition)> partitions = SelectPartitions(body, committed.Keys);
        var first = await services.Offsets.ListAsync(partitions, OffsetCalls.Earliest);
        var last = await services.Offsets.ListAsync(partitions, OffsetCalls.Latest);
        var wanted = await TargetOffsetsAsync(body, partitions, committed, first, last);
        IReadOnlyList<OffsetChange> changes = [.. partitions
            .Where(partition => wanted.ContainsKey(partition) && first.ContainsKey(partition)
                && last.ContainsKey(partition))
            .Select(partition => new OffsetChange(
                partition.Topic, partition.Partition,
                committed.TryGetValue(partition, out CommittedPosition before) ? before.Offset : null,
                Math.Clamp(wanted[partition], first[partition], last[partition])))];
        if (!call.IsDryRun && changes.Count > 0)
        {
            var offsets = changes.Select(change => ((change.Topic, change.Partition), change.After));
            await (isShare ? services.Shares.AlterAsync(group, offsets) : services.Groups.CommitAsync(group, offsets));
        }

        return AdminResponse.Ok(changes, AdminJson.Default.IReadOnlyListOffsetChange);
    }

    private List<(string Topic, int Partition)> SelectPartitions(
        ResetOffsetsBody body, IEnumerable<(string Topic, int Partition)> committed)
    {
        if (body.Topics is not { } topics)
        {
            return [.. committed.Order()];
        }

        MetadataImage image = services.Image;
        return [.. from name in topics
                   let topic = image.Topics.TryGet(name, out TopicImage? found)
                       ? found
                       : throw AdminHttpException.Of(ErrorCode.UnknownTopicOrPartition, $"There is no topic {name}")
                   from partition in topic.Partitions.Keys
                   where body.Partitions is null || body.Partitions.Contains(partition)
                   select (name, partition)];
    }

    private async Task<IReadOnlyDictionary<(string, int), long>> TargetOffsetsAsync(
        ResetOffsetsBody body, IReadOnlyList<(string, int)> partitions,
        IReadOnlyDictionary<(string, int), CommittedPosition> committed,
        IReadOnlyDictionary<(string, int), long> first, IReadOnlyDictionary<(string, int), long> last)
    {
        switch (body.To)
        {
            case "earliest":
                return first;
            case "latest":
                return last;
            case "offset" when body.Value is { } offset:
                return partitions.ToDictionary(partition => partition, _ => offset);
            case "shift" when body.Value is { } shift:
                return committed.ToDictionary(entry => entry.Key, entry => entry.Value.Offset + shift);
            case "timestamp" when body.Value is { } time:
                // Kafka returns -1 for a time after the last record. Use the log end then.
                return (await services.Offsets.ListAsync(partitions, time))
                    .ToDictionary(entry => entry.Key, entry => entry.Value < 0 ? long.MaxValue : entry.Value);
            default:
                throw AdminHttpException.BadRequest(
                    "'to' must be earliest, latest, or one of offset, shift, timestamp (milliseconds) with a value");
        }
    }
}
