using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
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
        var uncommitted = await services.Lags.UncommittedAsync(lags, PartitionsOf);
        GroupLag whole = GroupLag.Sum(
            lags.Select(one => one.Behind).OfType<GroupLag>().Concat(uncommitted.Select(one => one.Lag)));
        return AdminResponse.Ok(
            new GroupData(
                group.Group.Id, group.Group.Type, group.Group.State, group.Group.Coordinator, group.Assignor,
                group.Epoch,
                [.. group.Members.Select(member => new GroupMemberData(
                    member.Id, member.InstanceId, member.ClientId, member.Host, member.Epoch,
                    [.. member.Assignment.Select(one => new PartitionBody(one.Topic, one.Partition))]))],
                [.. lags.Select(lag => new GroupLagData(
                    lag.Topic, lag.Partition, lag.Current, lag.End, lag.Lag, lag.Owner?.Id))],
                lags.Sum(lag => lag.Lag), group.Group.ProtocolType, GroupPurposes.Of(group.Group.ProtocolType))
            {
                Uncommitted = Array.ConvertAll(
                    uncommitted, one => new UncommittedLagData(one.Topic, one.Partition, one.End, one.Lag.Full)),
                FullLag = lags.Count > 0 ? whole.Full : null,
                FullLagNote = whole.Note(),
            },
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
        ResetTarget target = TargetOf(body);
        ListedGroup? listed = await services.Groups.FindAsync(group);
        if (listed is null && body.Topics is not { Count: > 0 })
        {
            throw AdminHttpException.Of(
                ErrorCode.GroupIdNotFound, $"Group {group} not found. To create it, name its topics in the body.");
        }

        bool isShare = listed?.IsShare == true;
        if (listed is not null)
        {
            await services.Groups.RequireEmptyAsync(listed);
        }

        var committed = isShare
            ? (await services.Shares.DescribeAsync(group)).Where(one => one.Value.Start >= 0)
                .ToDictionary(one => one.Key, one => one.Value.Start)
            : await services.Groups.CommittedAsync(group);
        IReadOnlyList<OffsetChange> changes =
            await PlanAsync(SelectPartitions(call, body, committed.Keys), target, committed);
        IEnumerable<Effect> omitted = body is { Topics: null, Partitions: null }
            ? GroupEffects.OfResetWithoutTopics(target, committed.Keys.Select(one => one.Topic), PartitionsOf)
            : [];
        call.Review(omitted.Concat(GroupEffects.OfReset(
            group, listed is null ? await GroupIdsAsync() : [group], changes.Any(one => one.After != one.Before))));
        if (!call.IsDryRun && changes.Count > 0)
        {
            HttpChange.Current?.Notes.OldOffsets = committed.ToDictionary();
            var offsets = changes.Select(change => ((change.Topic, change.Partition), change.After));
            await (isShare ? services.Shares.AlterAsync(group, offsets) : services.Groups.CommitAsync(group, offsets));
        }

        return AdminResponse.Ok(changes, AdminJson.Default.IReadOnlyListOffsetChange);
    }

    private int PartitionsOf(string name) =>
        services.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Count : 0;

    private async Task<string[]> GroupIdsAsync()
    {
        try
        {
            return [.. (await services.Groups.ListAsync()).Select(group => group.Id)];
        }
        catch (AdminHttpException)
        {
            return []; // they only serve as suggestions
        }
    }

    private static ResetTarget TargetOf(ResetOffsetsBody body) => (body.To, body.Value) switch
    {
        ("earliest", _) => new(ResetKind.Earliest),
        ("latest", _) => new(ResetKind.Latest),
        ("offset", { } offset) => new(ResetKind.Offset, offset),
        ("shift", { } shift) => new(ResetKind.Shift, shift),
        ("timestamp", { } time) => new(ResetKind.Time, time),
        _ => throw AdminHttpException.BadRequest(
            "'to' must be earliest, latest, or one of offset, shift, timestamp (milliseconds) with a value"),
    };

    private List<(string Topic, int Partition)> SelectPartitions(
        AdminCall call, ResetOffsetsBody body, ICollection<(string Topic, int Partition)> committed)
    {
        List<(string, int)> partitions = [];
        foreach (string name in body.Topics ?? [.. committed.Order().Select(one => one.Topic).Distinct()])
        {
            call.Caller.Require(AclOperation.Read, AclResourceType.Topic, name);
            if (services.Image.Topics.TryGet(name, out TopicImage? topic))
            {
                partitions.AddRange(topic.Partitions.Keys.Where(id => body.Partitions?.Contains(id) ?? true)
                    .Select(id => (name, id)).Where(one => body.Topics is not null || committed.Contains(one)));
            }
            else if (body.Topics is not null)
            {
                throw AdminHttpException.Of(ErrorCode.UnknownTopicOrPartition, $"There is no topic {name}");
            }
        }

        return [.. partitions.Distinct()];
    }

    private async Task<List<OffsetChange>> PlanAsync(
        List<(string Topic, int Partition)> partitions, ResetTarget target, Dictionary<(string, int), long> committed)
    {
        var atTime = target.Timestamp is { } time ? await services.Offsets.ListAsync(partitions, time) : null;
        ResetPlan<(string Topic, int Partition)> plan = OffsetReset.Plan(
            partitions.ToDictionary(one => one, _ => target), committed,
            await services.Offsets.ListAsync(partitions, OffsetCalls.Earliest),
            await services.Offsets.ListAsync(partitions, OffsetCalls.Latest), atTime);
        Reject(plan.Leaderless, ErrorCode.LeaderNotAvailable, "no leader that responds");
        Reject(plan.Uncommitted, ErrorCode.InvalidRequest, "no committed offset to shift");
        return partitions.ConvertAll(one => new OffsetChange(
            one.Topic, one.Partition, committed.TryGetValue(one, out long before) ? before : null,
            plan.Offsets[one].Offset));

        static void Reject(IReadOnlyList<(string Topic, int Partition)> partitions, ErrorCode error, string lack)
        {
            if (partitions.Count > 0)
            {
                string names = string.Join(", ", partitions.Select(one => $"{one.Topic}-{one.Partition}"));
                throw AdminHttpException.Of(error, $"No offset was reset, because there is {lack} for {names}");
            }
        }
    }
}
