using System.Text;
using System.Text.Json;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Records;

/// <summary>Routes that browse topics, partitions and records.</summary>
internal sealed class BrowseRoutes(AdminServices services)
{
    private const int DefaultRecords = 50;
    private const int MaxRecords = 1000;
    private const int SearchFetches = 64;
    private const string OnePartition = "/v1/topics/{topic_name}/partitions/{partition_id}";

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics", Right.PerItem, "All topics, with counts of unhealthy partitions.", Topics)
        { Response = AdminJson.Default.IReadOnlyListTopicSummary },
        new("GET", "/v1/topics/{topic_name}/partitions", Right.DescribeTopic,
            "Partitions of a topic: leader, epochs, replicas, ISR, ELR, and start and end offsets.",
            PartitionsAsync)
        {
            Response = AdminJson.Default.IReadOnlyListPartitionDetail,
            Query =
            [
                new AdminQuery("from", "integer", "The first partition (default 0)."),
                new AdminQuery("count", "integer", "The number of partitions (default 100, maximum 1000)."),
            ],
        },
        new("GET", OnePartition + "/records", Right.ReadTopic, "Records of a partition.", RecordsAsync)
        {
            Response = AdminJson.Default.RecordsData,
            Query =
            [
                new AdminQuery("offset", "integer", "The first offset; a negative one counts back from the end."),
                new AdminQuery("timestamp", "integer", "Start at this time (Unix milliseconds). Overrides offset."),
                new AdminQuery("key", "string", "Only records with this key, as text."),
                new AdminQuery("limit", "integer", "The number of records (default 50, maximum 1000)."),
                new AdminQuery("committed", "boolean", "Omit records of open and aborted transactions."),
            ],
        },
    ];

    private ValueTask<AdminResponse> Topics(AdminCall call)
    {
        MetadataImage image = services.Image;
        IReadOnlyList<TopicSummary> topics =
        [
            .. from topic in call.Caller.VisibleTopics(image)
               let partitions = topic.Partitions.Values
               let minIsr = services.Effective.MinInsyncReplicas(image.Configs, topic.Name)
               select new TopicSummary(
                   topic.Name, topic.Id.ToString(), InternalTopics.Contains(topic.Name), topic.Partitions.Count,
                   partitions.FirstOrDefault()?.Replicas.Length ?? 0,
                   call.Caller.Allows(AclOperation.DescribeConfigs, AclResourceType.Topic, topic.Name) ? minIsr : null,
                   partitions.Count(one => !one.HasLeader),
                   partitions.Count(one => one.IsUnderReplicated()), partitions.Count(one => one.IsUnderMinIsr(minIsr)),
                   partitions.Sum(one => one.OfflineReplicas(image.Cluster).Length)),
        ];
        return new(AdminResponse.Ok(topics, AdminJson.Default.IReadOnlyListTopicSummary));
    }

    private async ValueTask<AdminResponse> PartitionsAsync(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        int from = (int)call.QueryLong("from", 0, 0, int.MaxValue);
        int count = (int)call.QueryLong("count", 100, 1, 1000);
        List<(int Id, PartitionRegistration State)> partitions =
            [.. topic.Partitions.Where(one => one.Key >= from).Take(count).Select(one => (one.Key, one.Value))];
        List<(string, int)> keys = partitions.ConvertAll(one => (topic.Name, one.Id));
        var starts = services.Offsets.ListAsync(keys, OffsetCalls.Earliest);
        var logEnds = services.Offsets.ListAsync(keys, OffsetCalls.Latest, isUncommitted: true);
        var ends = await services.Offsets.ListAsync(keys, OffsetCalls.Latest);
        IReadOnlyDictionary<(string, int), long> first = await starts;
        IReadOnlyDictionary<(string, int), long> last = await logEnds;
        IReadOnlyList<PartitionDetail> states = [.. partitions.Select(one => new PartitionDetail(
            one.Id, one.State.HasLeader ? one.State.Leader : null, one.State.LeaderEpoch, one.State.PartitionEpoch,
            one.State.Replicas, one.State.Isr, one.State.Elr, one.State.AddingReplicas, one.State.RemovingReplicas,
            first.TryGetValue((topic.Name, one.Id), out long start) ? start : null,
            ends.TryGetValue((topic.Name, one.Id), out long end) ? end : null,
            last.TryGetValue((topic.Name, one.Id), out long logEnd) ? logEnd : null,
            one.State.OfflineReplicas(services.Image.Cluster)))];
        return AdminResponse.Ok(states, AdminJson.Default.IReadOnlyListPartitionDetail);
    }

    private async ValueTask<AdminResponse> RecordsAsync(AdminCall call)
    {
        string topic = services.In(call).Topic(services.Image).Name;
        int partition = call.RouteInt("partition_id");
        int limit = (int)call.QueryLong("limit", DefaultRecords, 1, MaxRecords);
        long offset = await FirstOffsetAsync(call, (topic, partition), limit);
        byte[]? key = call.Query("key") is { } text ? Encoding.UTF8.GetBytes(text) : null;
        bool onlyCommitted = call.Flag("committed");
        ResponseBuffer output = call.NewOutput();
        RecordListWriter found = new(output);
        (long bytes, bool isFull, int fetches) = (0, false, 0);
        RecordPage? page = null;
        try
        {
            do
            {
                offset = page?.NextOffset ?? offset;
                page = await services.Records.ReadAsync(
                    call.Budget, new(topic, partition), offset, onlyCommitted, Take);
            }
            while (!isFull && page.NextOffset > offset && page.NextOffset < page.HighWatermark
                && ++fetches < SearchFetches);
        }
        catch (Exception error)
            when (error is BudgetException or AdminHttpException { Status: 413 } && found.Count > 0 && page is not null)
        {
            // Return the records so far as a shorter page. The request for the next page then gets the error.
        }

        RecordsData empty = new(
            topic, partition, page!.LogStartOffset, page.HighWatermark, page.LastStableOffset, page.NextOffset, []);
        byte[] frame = JsonSerializer.SerializeToUtf8Bytes(empty, AdminJson.Default.RecordsData);
        int listEnd = Array.LastIndexOf(frame, (byte)']');
        return AdminResponse.Ok(output) with { Head = frame.AsMemory(..listEnd), Tail = frame.AsMemory(listEnd..) };

        bool Take(in RecordView record, int leaderEpoch)
        {
            if (isFull || (key is not null && !record.Key.SequenceEqual(key)))
            {
                return !isFull;
            }

            bool isWritten = found.TryWrite(record);
            bytes += RecordPage.SizeOf(record);
            isFull = !isWritten || found.Count == limit || services.Budget.IsPageFull(bytes);
            return isWritten;
        }
    }

    private async Task<long> FirstOffsetAsync(AdminCall call, (string, int) partition, int limit)
    {
        async Task<long> At(long timestamp) =>
            (await services.Offsets.ListAsync([partition], timestamp)).GetValueOrDefault(partition, -1);

        if (call.Query("timestamp") is not null)
        {
            long time = call.QueryLong("timestamp", 0);
            call.Http.Warn(
                UnixTime.Mistake(time) is { } mistake ? [$"The timestamp is probably not meant: {mistake}"] : []);
            long found = await At(time);
            return found >= 0 ? found : await At(OffsetCalls.Latest);
        }

        long start = Math.Max(0, await At(OffsetCalls.Earliest));
        long end = Math.Max(start, await At(OffsetCalls.Latest));
        long wanted = call.QueryLong("offset", -limit, long.MinValue);
        return Math.Clamp(wanted < 0 ? end + wanted : wanted, start, end);
    }
}
