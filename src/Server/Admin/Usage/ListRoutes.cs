using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Routes for filtered and sorted pages of topics and groups, with size, rate and lag.</summary>
internal sealed class ListRoutes(AdminServices services, ClusterUsage usage)
{
    private static readonly TimeSpan DetailsTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleGroupsTimeout = TimeSpan.FromMilliseconds(400);

    private static readonly AdminQuery[] Paging =
    [
        new("filter", "string", "Words that the name must all have, in any case. A star stands for any text."),
        new("name", "string", "The exact name."),
        new("sort", "string", "name (default), size, rate, lag or full_lag; for topics also partitions or records."),
        new("order", "string", "asc or desc. The default is asc for names and desc for numbers."),
        new("offset", "integer", "The number of rows to skip."),
        new("limit", "integer", "The number of rows (default 50, maximum 1000)."),
    ];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/lists/topics", Right.PerItem, "A page of topics with size, rate and lag.", TopicsAsync)
        {
            Response = UsageJson.Default.ListPageTopicRow,
            Query =
            [
                .. Paging,
                new("internal", "boolean", "Include internal topics."),
                new("unhealthy", "boolean", "Only topics with an offline, under-replicated or corrupt partition."),
                new("has_records", "boolean", "Leave out the topics that are known to be empty."),
            ],
        },
        new("GET", "/v1/lists/groups", Right.PerItem, "A page of groups with lag, rate and time to catch up.",
            GroupsAsync)
        {
            Response = UsageJson.Default.ListPageGroupRow,
            Query =
            [
                .. Paging,
                new("topic", "string", "Only groups with offsets in this topic, and only its figures."),
                new("mirror", "string", "The same for the topics that this mirror has created."),
                new("state", "string", "Only groups in this state."),
            ],
        },
        new("GET", "/v1/node/usage", Right.DescribeCluster, "This broker's part of the lists.", OwnAsync)
        { Response = UsageJson.Default.NodeUsage, IsBetweenNodes = true },
    ];

    private async ValueTask<AdminResponse> OwnAsync(AdminCall call)
    {
        NodeUsage all = await usage.OfAsync(services.Node.Config.NodeId);
        NodeUsage visible = new(
            all.Node, all.Topics?.Where(topic => call.Caller.MayDescribeTopic(topic.Name)).ToArray(),
            all.Groups is null ? null : [.. VisibleGroups(call, [all])]);
        return AdminResponse.Ok(visible, UsageJson.Default.NodeUsage);
    }

    private async ValueTask<AdminResponse> TopicsAsync(AdminCall call)
    {
        NodeUsage[] nodes = await usage.OfAllAsync();
        MetadataImage image = services.Image;
        var parts = nodes.SelectMany(node => node.Topics ?? []).ToLookup(topic => topic.Name);
        var readers = VisibleGroups(call, nodes).SelectMany(one => one.Topics).ToLookup(topic => topic.Topic);
        var lags = VisibleGroups(call, nodes).SelectMany(one => one.Lags()).ToLookup(one => one.Topic, one => one.Lag);
        Func<string, bool> isWanted = NameFilter(call);
        bool showsInternal = call.Flag("internal") || call.Query("name") is not null;
        bool showsHealthy = !call.Flag("unhealthy");
        bool showsEmpty = !call.Flag("has_records") || nodes.Any(node => node.Topics is null);
        (int total, int offset, TopicImage[] page) = Page(
            call,
            call.Caller.VisibleTopics(image)
                .Where(topic => isWanted(topic.Name) && (showsInternal || !InternalTopics.Contains(topic.Name)))
                .Where(topic => showsEmpty || parts[topic.Name].Any(part => part.Records > 0)
                    || topic.Partitions.Values.Any(one => !one.HasLeader))
                .Where(topic => showsHealthy || parts[topic.Name].Any(part => part.Damaged > 0)
                    || topic.Partitions.Values.Any(one => !one.HasLeader || one.IsUnderReplicated())),
            new()
            {
                ["size"] = topic => Sizes(topic)?.Sum(part => part.SizeBytes),
                ["rate"] = topic => parts[topic.Name].Sum(part => part.RecordsIn),
                ["lag"] = topic => readers[topic.Name].Max(reader => reader.Lag),
                ["partitions"] = topic => topic.Partitions.Count,
                ["records"] = topic => parts[topic.Name].Sum(part => part.Records),
                ["full_lag"] = topic => lags[topic.Name].Max(lag => lag.Full),
            });
        TopicRow[] rows =
        [
            .. from topic in page
               let partitions = topic.Partitions.Values
               let own = parts[topic.Name]
               let sizes = Sizes(topic)
               let minIsr = services.Effective.MinInsyncReplicas(image.Configs, topic.Name)
               let isTiered = services.Effective.LogOptionsOf(image.Configs, topic.Name).IsTiered
               let tiers = isTiered ? sizes : null
               select new TopicRow(
                   topic.Name, InternalTopics.Contains(topic.Name), topic.Partitions.Count,
                   partitions.FirstOrDefault()?.Replicas.Length ?? 0, partitions.Count(one => !one.HasLeader),
                   partitions.Count(one => one.IsUnderReplicated()), partitions.Count(one => one.IsUnderMinIsr(minIsr)),
                   sizes?.Sum(one => one.SizeBytes), sizes?.Sum(one => one.DiskBytes), own.Sum(one => one.Records),
                   own.Sum(one => one.RecordsIn), sizes?.Sum(one => one.BytesIn), sizes?.Sum(one => one.BytesOut),
                   readers[topic.Name].Count(), readers[topic.Name].Max(one => one.Lag),
                   RetentionOf(call, image, topic.Name), InternalTopics.LossOf(topic.Name), isTiered,
                   tiers?.Sum(one => one.RemoteBytes), tiers?.Sum(one => one.UploadLagBytes),
                   image.Mirrors.CheckWritable(topic.Id, topic.Name),
                   image.Mirrors.Closed(topic.Id)?.Owner is { IsRestore: false } owner ? owner.Name : null,
                   own.Sum(one => one.Damaged))
               {
                   TopicId = topic.Id.ToString(),
                   FullLag = lags[topic.Name].Max(lag => lag.Full),
                   SchemaValidation = ValidationOf(call, image, topic.Name),
                   AuthorizedOperations = call.Caller.OperationsOn(AclResourceType.Topic, topic.Name),
               },
        ];
        int[] missing = Missing(nodes.Where(node => node.Topics is null || node.Groups is null));
        return AdminResponse.Ok(new(total, offset, missing, rows), UsageJson.Default.ListPageTopicRow);

        IEnumerable<TopicUsage>? Sizes(TopicImage topic) =>
            call.Caller.MaySeeSizeOf(topic.Name) ? parts[topic.Name] : null;
    }

    private static TopicValidation? ValidationOf(AdminCall call, MetadataImage image, string topic) =>
        SchemaValidation.Of(image.Configs.For(ConfigResource.Topic(topic))) is (var mode, _, var sides) validation
        && call.Caller.MaySeeValidationOf(topic)
            ? new(
                $"{mode}".ToLowerInvariant(), sides.Any(one => one.IsKey), sides.Any(one => !one.IsKey),
                validation.AllowsPlainJson)
            : null;

    private async ValueTask<AdminResponse> GroupsAsync(AdminCall call)
    {
        NodeUsage[] nodes = await (call.Query("name") is { } id ? usage.OfGroupAsync(id) : usage.OfAllAsync());
        (Func<string, bool>? hasTopic, string? state) = (TopicFilter(call), call.Query("state"));
        Func<string, bool> isWanted = NameFilter(call);
        (int total, int offset, (GroupUsage Group, GroupRow Row)[] page) = Page(
            call,
            VisibleGroups(call, nodes)
                .Where(one => isWanted(one.Id) && state?.Equals(one.State, StringComparison.OrdinalIgnoreCase) != false)
                .Select(one => hasTopic is null ? one : one.InTopics(hasTopic))
                .Where(one => hasTopic is null || one.Topics.Length > 0)
                .OrderBy(one => one.Id, StringComparer.Ordinal).Select(one => (Group: one, Row: GroupRow.Of(one))),
            new()
            {
                ["size"] = one => one.Row.Partitions,
                ["rate"] = one => one.Row.Rate,
                ["lag"] = one => one.Row.Lag,
                ["full_lag"] = one => one.Row.FullLag,
            });
        GroupRow[] rows = await Task.WhenAll(page.Select(one => CompleteAsync(
            one.Group,
            one.Row with { AuthorizedOperations = call.Caller.OperationsOn(AclResourceType.Group, one.Row.Id) },
            topic => (hasTopic?.Invoke(topic) ?? true) && call.Caller.MayDescribeTopic(topic))));
        await JudgeIdleAsync(Array.ConvertAll(page, one => one.Group), rows);
        int[] missing = Missing(nodes.Where(node => node.Groups is null));
        return AdminResponse.Ok(new(total, offset, missing, rows), UsageJson.Default.ListPageGroupRow);
    }

    /// <summary>Returns the brokers whose figures are missing: those that sent none, and the replicas of any partition
    /// of the offsets topic that has no leader, because nobody reports its groups.</summary>
    private int[] Missing(IEnumerable<NodeUsage> silent) =>
    [
        .. silent.Select(node => node.Node)
            .Union(services.Kafka.Leaderless(TopicNames.ConsumerOffsets).SelectMany(one => one.Value.Replicas)),
    ];

    private Func<string, bool>? TopicFilter(AdminCall call)
    {
        (string? topic, string? mirror) = (call.Query("topic"), call.Query("mirror"));
        MetadataImage image = services.Image;
        return (topic ?? mirror) is null
            ? null
            : name => (topic ?? name) == name && (mirror is null || OwnerOf(name) == new CopyOwner(mirror));

        CopyOwner? OwnerOf(string name) =>
            image.Mirrors.Topics.GetValueOrDefault(image.Topics.ByName.GetValueOrDefault(name))?.Owner;
    }

    private string? RetentionOf(AdminCall call, MetadataImage image, string topic)
    {
        if (!call.Caller.Allows(AclOperation.DescribeConfigs, AclResourceType.Topic, topic))
        {
            return null;
        }

        LogOptions log = services.Effective.LogOptionsOf(image.Configs, topic);
        (string Key, long Value)[] limits =
            [("retention.ms", log.RetentionMs), ("retention.bytes", log.RetentionBytes)];
        string words = string.Join(" or ", limits.Where(one => log.IsDeleted && one.Value is >= 0 and < long.MaxValue)
            .Select(one => ConfigUnits.InWords(one.Key, one.Value.ToString(CultureInfo.InvariantCulture))));
        return (log.IsCompacted, words) switch
        {
            (true, "") => "compacted",
            (true, _) => $"compacted, {words}",
            (false, "") => "no limit",
            _ => words,
        };
    }

    /// <summary>Adds the figures that need requests, and so are taken only for one page.</summary>
    private async Task<GroupRow> CompleteAsync(GroupUsage group, GroupRow row, Func<string, bool> isShown)
    {
        using CancellationTokenSource limit = new(DetailsTimeout, services.Time);
        Task<IReadOnlyList<AdminGroupMember>?> describing = MembersAsync(row);
        long nowMs = services.Time.GetUtcNow().ToUnixTimeMilliseconds(), emptyLag = 0;
        long? stalledMs = null;
        int waiting = 0;
        foreach ((string topic, StalledPartition stall) in group.Topics
            .SelectMany(one => one.Stalled ?? [], (one, part) => (one.Topic, Stall: part))
            .OrderBy(one => (one.Stall.IsQueued, one.Stall.SinceMs)))
        {
            UnreadRecord? record =
                await services.Unread.FindAsync(topic, stall.Partition, stall.Offset, stall.End, limit.Token);
            emptyLag += record is { Exists: false } ? stall.Lag : 0;

            // The partition may have had lag before its first unread record arrived, for example from a transaction
            // marker. So count the wait from the later of the two times.
            long waitedMs = nowMs - Math.Max(stall.SinceMs, record?.TimestampMs is { } ms && ms <= nowMs ? ms : 0);
            if (stall.IsQueued)
            {
                waiting += record is { Exists: false } ? 0 : 1;
            }
            else if (record is { Exists: true } && waitedMs >= GroupTracks.StallMs)
            {
                stalledMs = waitedMs;
                break;
            }
        }

        IReadOnlyList<AdminGroupMember>? members = await describing;
        int partitions = (members ?? []).SelectMany(one => one.Assignment, (_, part) => part.Topic).Distinct()
            .Where(isShown).Union(row.Topics)
            .Sum(name => services.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Count : 0);
        int uncommitted = Math.Max(0, partitions - row.Partitions);
        return (row with
        {
            Members = members?.Count,
            LastCommitAgeMs = GroupRow.AgeOf(group.Topics.Max(one => one.LastCommitMs), nowMs),
            StalledMs = stalledMs,
            WaitingPartitions = waiting,
            UncommittedPartitions = uncommitted,
        }).Judge(emptyLag);
    }

    /// <summary>Judges a group without members again if its lag holds no record, only markers or aborted records. Such
    /// a group has caught up.</summary>
    /// <remarks>A page can have a thousand such groups, with offsets far back in their logs. So they are checked one at
    /// a time within a time limit. The small lags come first, because a marker leaves a small lag.</remarks>
    private async Task JudgeIdleAsync(GroupUsage[] groups, GroupRow[] rows)
    {
        using CancellationTokenSource limit = new(IdleGroupsTimeout, services.Time);
        foreach ((int i, GroupRow row) in rows.Index().Where(one => one.Item.Lag > 0).OrderBy(one => one.Item.Lag))
        {
            if (await groups[i].HasLeftNothingAsync(MayHaveRecordAsync))
            {
                rows[i] = row.Judge(emptyLag: row.Lag!.Value);
            }
        }

        async Task<bool> MayHaveRecordAsync(string topic, UnreadRange range) =>
            await services.Unread.FindAsync(topic, range.Partition, range.Offset, range.End, limit.Token)
                is not { Exists: false };
    }

    private async Task<IReadOnlyList<AdminGroupMember>?> MembersAsync(GroupRow row)
    {
        try
        {
            ListedGroup listed = new(row.Id, row.Coordinator, "", row.State, row.Type);
            return row.State == "Empty" ? []
                : (await services.Groups.DescribeAsync(listed).WaitAsync(DetailsTimeout, services.Time)).Members;
        }
        catch (Exception error) when (error is AdminHttpException or TimeoutException)
        {
            return null;
        }
    }

    // While a group moves to another coordinator, both can report it, so duplicates are dropped.
    private static IEnumerable<GroupUsage> VisibleGroups(AdminCall call, NodeUsage[] nodes) =>
        nodes.SelectMany(node => node.Groups ?? []).DistinctBy(one => one.Id)
            .Where(one => call.Caller.MayDescribeGroup(one.Id))
            .Select(one => one.InTopics(call.Caller.MayDescribeTopic));

    private static Func<string, bool> NameFilter(AdminCall call)
    {
        (string? exact, NameFilter words) = (call.Query("name"), new NameFilter(call.Query("filter")));
        return name => (exact ?? name) == name && words.Matches(name);
    }

    /// <summary>Sorts rows, with unknown values last, and returns the requested page.</summary>
    private static (int Total, int Offset, T[] Rows) Page<T>(
        AdminCall call, IEnumerable<T> inNameOrder, Dictionary<string, Func<T, double?>> keys)
    {
        string sort = call.Query("sort")?.ToLowerInvariant() ?? "name";
        int sign = call.Query("order")?.ToLowerInvariant() switch
        {
            null => sort == "name" ? 1 : -1,
            "asc" => 1,
            "desc" => -1,
            _ => throw AdminHttpException.BadRequest("order must be asc or desc"),
        };
        List<T> rows = [.. inNameOrder];
        IEnumerable<T> sorted = sort switch
        {
            "name" => sign > 0 ? rows : Enumerable.Reverse(rows),
            _ when keys.TryGetValue(sort, out var key) => rows.OrderBy(row => sign * key(row) ?? double.MaxValue),
            _ => throw AdminHttpException.BadRequest($"sort must be one of name, {string.Join(", ", keys.Keys)}"),
        };
        int offset = (int)call.QueryLong("offset", 0, 0, int.MaxValue / 2);
        return (rows.Count, offset, [.. sorted.Skip(offset).Take((int)call.QueryLong("limit", 50, 1, 1000))]);
    }
}
