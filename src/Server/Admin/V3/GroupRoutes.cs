using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Routes for consumer groups, their members and their lag.</summary>
internal sealed class GroupRoutes(AdminServices services)
{
    private const string Groups = V3Scope.Root + "/consumer-groups";
    private const string One = Groups + "/{consumer_group_id}";
    private const string Consumer = One + "/consumers/{consumer_id}";

    private static readonly AdminQuery[] Paging = [AdminQuery.PageSize, AdminQuery.PageToken];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Groups, Right.PerItem, "All consumer groups.", ListAsync)
        { Response = AdminJson.Default.V3ListConsumerGroupData, Query = Paging },
        new("GET", One, Right.DescribeGroup, "A consumer group.", GetAsync)
        { Response = AdminJson.Default.ConsumerGroupData },
        new("DELETE", One, Right.DeleteGroup, "Deletes a group that has no members.", DeleteAsync)
        { Success = 204, Query = [AdminQuery.DryRun] },
        new("GET", One + "/consumers", Right.DescribeGroup, "The members of a group.", ConsumersAsync)
        { Response = AdminJson.Default.V3ListConsumerData, Query = Paging },
        new("GET", Consumer, Right.DescribeGroup, "A member of a group.", ConsumerAsync)
        { Response = AdminJson.Default.ConsumerData },
        new("GET", Consumer + "/assignments", Right.DescribeGroup, "The assignment of a member.", AssignmentsAsync)
        { Response = AdminJson.Default.V3ListConsumerAssignmentData, Query = Paging },
        new("GET", Consumer + "/assignments/{topic_name}/partitions/{partition_id}", Right.DescribeGroup,
            "One partition that a member reads.", AssignmentAsync)
        { Response = AdminJson.Default.ConsumerAssignmentData },
        new("GET", One + "/lag-summary", Right.DescribeGroup, "The total and maximum lag of a group.", LagSummaryAsync)
        { Response = AdminJson.Default.ConsumerGroupLagSummaryData },
        new("GET", One + "/lags", Right.DescribeGroup, "The lag of a group in each partition.", LagsAsync)
        { Response = AdminJson.Default.V3ListConsumerLagData, Query = Paging },
        new("GET", One + "/lags/{topic_name}/partitions/{partition_id}", Right.DescribeGroup,
            "The lag of a group in one partition.", LagAsync)
        { Response = AdminJson.Default.ConsumerLagData },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        IReadOnlyList<ListedGroup> groups = await services.Groups.ListAsync();
        return scope.List(
            "KafkaConsumerGroupList", groups.Where(IsConsumer), group => group.Id, group => View(scope, group, ""),
            AdminJson.Default.V3ListConsumerGroupData);
    }

    private async ValueTask<AdminResponse> GetAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        return AdminResponse.Ok(
            View(services.Scope(call), group.Group, group.Assignor), AdminJson.Default.ConsumerGroupData);
    }

    private async ValueTask<AdminResponse> DeleteAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        if (call.IsDryRun)
        {
            return group.Members.Count == 0 ? AdminResponse.NoContent
                : throw AdminHttpException.Of(Protocol.ErrorCode.NonEmptyGroup, null);
        }

        await services.Groups.DeleteAsync(group.Group.Id);
        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> ConsumersAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        V3Scope scope = services.Scope(call);
        return scope.List(
            "KafkaConsumerList", group.Members, member => member.Id, member => View(scope, group, member),
            AdminJson.Default.V3ListConsumerData);
    }

    private async ValueTask<AdminResponse> ConsumerAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        return AdminResponse.Ok(
            View(services.Scope(call), group, Member(call, group)), AdminJson.Default.ConsumerData);
    }

    private async ValueTask<AdminResponse> AssignmentsAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        AdminGroupMember member = Member(call, group);
        V3Scope scope = services.Scope(call);
        return scope.List(
            "KafkaConsumerAssignmentList", member.Assignment,
            partition => $"{partition.Topic}/{V3Scope.Sortable(partition.Partition)}",
            partition => View(scope, group, member, partition), AdminJson.Default.V3ListConsumerAssignmentData);
    }

    private async ValueTask<AdminResponse> AssignmentAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        AdminGroupMember member = Member(call, group);
        (string, int) partition = (call.Route("topic_name"), call.RouteInt("partition_id"));
        return member.Assignment.Contains(partition)
            ? AdminResponse.Ok(
                View(services.Scope(call), group, member, partition), AdminJson.Default.ConsumerAssignmentData)
            : throw AdminHttpException.NotFound("This partition is not assigned to this member");
    }

    private async ValueTask<AdminResponse> LagSummaryAsync(AdminCall call)
    {
        (AdminGroupDescription group, List<PartitionLag> lags) = await OwnedLagsAsync(call);
        PartitionLag max = lags.MaxBy(lag => lag.Lag)
            ?? throw AdminHttpException.NotFound($"Group {group.Group.Id} has no member that reads a partition");
        V3Scope scope = services.Scope(call);
        string path = PathOf(group.Group.Id);
        return AdminResponse.Ok(
            new ConsumerGroupLagSummaryData(
                scope.Metadata($"{path}/lag-summary", "consumer-group", group.Group.Id, "lag-summary", "-"),
                scope.ClusterId, group.Group.Id, max.Owner!.Id, max.Owner.InstanceId, max.Owner.ClientId, max.Topic,
                max.Partition, max.Lag, lags.Sum(lag => lag.Lag),
                scope.Related($"{path}/consumers/{V3Scope.Escape(max.Owner.Id)}"),
                scope.Related($"topics/{V3Scope.Escape(max.Topic)}/partitions/{max.Partition}")),
            AdminJson.Default.ConsumerGroupLagSummaryData);
    }

    private async ValueTask<AdminResponse> LagsAsync(AdminCall call)
    {
        (AdminGroupDescription group, List<PartitionLag> lags) = await OwnedLagsAsync(call);
        V3Scope scope = services.Scope(call);
        return scope.List(
            "KafkaConsumerLagList", lags, lag => $"{lag.Topic}/{V3Scope.Sortable(lag.Partition)}",
            lag => View(scope, group, lag), AdminJson.Default.V3ListConsumerLagData);
    }

    private async ValueTask<AdminResponse> LagAsync(AdminCall call)
    {
        (AdminGroupDescription group, List<PartitionLag> lags) = await OwnedLagsAsync(call);
        string topic = call.Route("topic_name");
        int partition = call.RouteInt("partition_id");
        PartitionLag lag = lags.Find(lag => lag.Topic == topic && lag.Partition == partition)
            ?? throw AdminHttpException.NotFound("No member of the group reads this partition");
        return AdminResponse.Ok(View(services.Scope(call), group, lag), AdminJson.Default.ConsumerLagData);
    }

    private async Task<AdminGroupDescription> DescribeAsync(AdminCall call)
    {
        services.Scope(call);
        AdminGroupDescription group = await services.Groups.DescribeAsync(call.Route("consumer_group_id"));
        return IsConsumer(group.Group)
            ? group
            : throw AdminHttpException.NotFound($"Group {group.Group.Id} is not a consumer group: {group.Group.Type}");
    }

    /// <summary>Returns the lag of assigned partitions only, because a v3 lag entry must name a consumer.</summary>
    private async Task<(AdminGroupDescription Group, List<PartitionLag> Lags)> OwnedLagsAsync(AdminCall call)
    {
        AdminGroupDescription group = await DescribeAsync(call);
        IReadOnlyList<PartitionLag> lags = await services.Lags.OfAsync(group);
        return (group, [.. lags.Where(lag => lag.Owner is not null)]);
    }

    private static bool IsConsumer(ListedGroup group) =>
        group.Type.ToUpperInvariant() is "CONSUMER" or "CLASSIC" && group.ProtocolType is "consumer" or "";

    private static AdminGroupMember Member(AdminCall call, AdminGroupDescription group)
    {
        string id = call.Route("consumer_id");
        return group.Members.FirstOrDefault(member => member.Id == id)
            ?? throw AdminHttpException.NotFound($"Group {group.Group.Id} has no member {id}");
    }

    private static ConsumerGroupData View(V3Scope scope, ListedGroup group, string assignor)
    {
        string path = PathOf(group.Id);
        return new ConsumerGroupData(
            scope.Metadata(path, "consumer-group", group.Id), scope.ClusterId, group.Id, group.IsSimple, assignor,
            group.UpperState, group.Type.ToUpperInvariant(), scope.Related($"brokers/{group.Coordinator}"),
            scope.Related($"{path}/consumers"), scope.Related($"{path}/lag-summary"));
    }

    private static ConsumerData View(V3Scope scope, AdminGroupDescription group, AdminGroupMember member)
    {
        string path = $"{PathOf(group.Group.Id)}/consumers/{V3Scope.Escape(member.Id)}";
        return new ConsumerData(
            scope.Metadata(path, "consumer-group", group.Group.Id, "consumer", member.Id), scope.ClusterId,
            group.Group.Id, member.Id, member.InstanceId, member.ClientId, scope.Related($"{path}/assignments"));
    }

    private static ConsumerAssignmentData View(
        V3Scope scope, AdminGroupDescription group, AdminGroupMember member, (string Topic, int Partition) partition)
    {
        string groupPath = PathOf(group.Group.Id);
        string tail = $"{V3Scope.Escape(partition.Topic)}/partitions/{partition.Partition}";
        return new ConsumerAssignmentData(
            scope.Metadata(
                $"{groupPath}/consumers/{V3Scope.Escape(member.Id)}/assignments/{tail}", "consumer-group",
                group.Group.Id, "consumer", member.Id, "assignment", $"{partition.Topic}-{partition.Partition}"),
            scope.ClusterId, group.Group.Id, member.Id, partition.Topic, partition.Partition,
            scope.Related($"topics/{tail}"), scope.Related($"{groupPath}/lags/{tail}"));
    }

    private static ConsumerLagData View(V3Scope scope, AdminGroupDescription group, PartitionLag lag) => new(
        scope.Metadata(
            $"{PathOf(group.Group.Id)}/lags/{V3Scope.Escape(lag.Topic)}/partitions/{lag.Partition}", "consumer-group",
            group.Group.Id, "lag", $"{lag.Topic}-{lag.Partition}"),
        scope.ClusterId, group.Group.Id, lag.Topic, lag.Partition, lag.Current ?? -1, lag.End ?? -1, lag.Lag,
        lag.Owner!.Id, lag.Owner.InstanceId, lag.Owner.ClientId);

    private static string PathOf(string group) => $"consumer-groups/{V3Scope.Escape(group)}";
}
