using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Resetting;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Waiting;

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
            "Resets the offsets of a group without members. Returns the old and new offsets. "
            + "A timestamp is in Unix milliseconds.", ResetAsync)
        {
            Body = AdminJson.Default.ResetOffsetsBody, Response = AdminJson.Default.IReadOnlyListOffsetChange,
            Query = [AdminQuery.DryRun, EffectReview.Force],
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
        QueueRetries? retries = group.Group.IsShare ? await RetriesAsync(call, group.Group.Id, lags) : null;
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
                FullLagNote = whole.Note(group.Group.IsShare),
                Retries = retries is null ? null : new(retries.Group, retries.Waiting, retries.Note),
            },
            AdminJson.Default.GroupData);
    }

    private Task<QueueRetries?> RetriesAsync(AdminCall call, string group, IEnumerable<PartitionLag> lags) =>
        QueueRetries.TryReadAsync(
            new NodeGroupSource(services, call.Caller), group, lags.Select(one => one.Topic), CancellationToken.None);

    private async ValueTask<AdminResponse> DeleteAsync(AdminCall call)
    {
        AdminGroupDescription group = await services.Groups.DescribeAsync(call.Route("group_id"));
        if (group.Members.Count > 0)
        {
            throw AdminHttpException.Of(
                ErrorCode.NonEmptyGroup, $"Group {group.Group.Id} has members: stop them before deleting it");
        }

        GroupOffsets? offsets = await new ResetFacts(services, call.Caller).FindGroupAsync(group.Group.Id);
        ConfirmOffsets(call, group.Group.Id, offsets?.Committed.AsEnumerable() ?? []);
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
        ResetRequest request = new(group, TargetOf(body))
        {
            Topics = body.Topics?.Select(topic => (topic, (int[]?)null)).ToArray(),
            Partitions = body.Partitions,
            IsTimeANumber = true,
        };
        ResetFacts facts = new(services, call.Caller);
        PlannedReset plan;
        try
        {
            plan = await GroupReset.PlanAsync(facts, request, services.Time.GetUtcNow());
        }
        catch (RefusalException error)
        {
            throw AdminHttpException.Of(error);
        }

        // Consumers that assign their own partitions are no members, and can go on committing the other offsets.
        ConfirmOffsets(call, group, plan.Before.IntersectBy(plan.After.Select(one => one.Key), one => one.Key));
        call.Review(plan.Effects);
        if (!call.IsDryRun && plan.After.Count > 0)
        {
            HttpChange.Current?.Notes.OldOffsets =
                plan.Before.ToDictionary(one => (one.Key.Topic, one.Key.Partition), one => one.Value);
            var offsets = plan.After.Select(one => ((one.Key.Topic, one.Key.Partition), one.Value));
            await (facts.IsShare
                ? services.Shares.AlterAsync(group, offsets)
                : services.Groups.CommitAsync(group, offsets));
        }

        IReadOnlyList<OffsetChange> changes = [.. plan.After.Select(one => new OffsetChange(
            one.Key.Topic, one.Key.Partition, plan.Before.TryGetValue(one.Key, out long old) ? old : null, one.Value))];
        return AdminResponse.Ok(changes, AdminJson.Default.IReadOnlyListOffsetChange);
    }

    private static void ConfirmOffsets(
        AdminCall call, string group, IEnumerable<KeyValuePair<TopicPartition, long>> offsets) => call.ConfirmSeen(
        $"The offsets of group {group} have changed since the preview",
        offsets.Select(one => $"{one.Key} {one.Value}"));

    private int PartitionsOf(string name) =>
        services.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Count : 0;

    private static ResetTarget TargetOf(ResetOffsetsBody body) => (body.To, body.Value) switch
    {
        ("earliest", _) => new(ResetKind.Earliest),
        ("latest", _) or ("timestamp", long.MaxValue) => new(ResetKind.Latest),
        ("offset", { } offset) => new(ResetKind.Offset, offset),
        ("shift", { } shift) => new(ResetKind.Shift, shift),
        ("timestamp", { } time) => new(ResetKind.Time, time),
        _ => throw AdminHttpException.BadRequest(
            "'to' must be earliest, latest, or one of offset, shift, timestamp (milliseconds) with a value"),
    };
}
