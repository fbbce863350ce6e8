using System.Text;
using System.Text.Json;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Operations;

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
        List<ConsumerRecord> found = [];
        RecordPage page;
        int fetches = 0;
        do
        {
            page = await services.Records.ReadAsync(
                topic, partition, offset, key is null ? limit - found.Count : MaxRecords, onlyCommitted);
            found.AddRange(
                page.Records.Where(record => key is null || (record.Key ?? default).Span.SequenceEqual(key)));
            if (page.NextOffset <= offset)
            {
                break;
            }

            offset = page.NextOffset;
        }
        while (found.Count < limit && offset < page.HighWatermark && ++fetches < SearchFetches
            && found.Sum(RecordPage.SizeOf) < RecordCalls.MaxPageBytes);
        if (found.Count > limit)
        {
            found.RemoveRange(limit, found.Count - limit);
            offset = found[^1].Offset + 1;
        }

        return AdminResponse.Ok(
            new RecordsData(
                topic, partition, page.LogStartOffset, page.HighWatermark, page.LastStableOffset, offset,
                found.ConvertAll(View)),
            AdminJson.Default.RecordsData);
    }

    private async Task<long> FirstOffsetAsync(AdminCall call, (string, int) partition, int limit)
    {
        async Task<long> At(long timestamp) =>
            (await services.Offsets.ListAsync([partition], timestamp)).GetValueOrDefault(partition, -1);

        if (call.Query("timestamp") is not null)
        {
            long found = await At(call.QueryLong("timestamp", 0));
            return found >= 0 ? found : await At(OffsetCalls.Latest);
        }

        long start = Math.Max(0, await At(OffsetCalls.Earliest));
        long end = Math.Max(start, await At(OffsetCalls.Latest));
        long wanted = call.QueryLong("offset", -limit, long.MinValue);
        return Math.Clamp(wanted < 0 ? end + wanted : wanted, start, end);
    }

    private static RecordData View(ConsumerRecord record) => new(
        record.Offset, record.TimestampMs, Show(record.Key), Show(record.Value),
        [.. record.Headers.Select(one => new HeaderData(Encoding.UTF8.GetString(one.Key.Span), Show(one.Value)))]);

    /// <summary>Renders bytes as JSON, as text, or else as base64.</summary>
    private static BytesData? Show(ReadOnlyMemory<byte>? content)
    {
        if (content is not { } bytes)
        {
            return null;
        }

        if (bytes.Length > 0 && bytes.Span[0] is (byte)'{' or (byte)'[')
        {
            try
            {
                using JsonDocument document = JsonDocument.Parse(bytes);
                return new BytesData("json", bytes.Length, null, document.RootElement.Clone());
            }
            catch (JsonException)
            {
                // Not JSON, despite the first character.
            }
        }

        try
        {
            string text = StrictUtf8.GetString(bytes.Span);
            if (!text.Any(letter => char.IsControl(letter) && letter is not ('\n' or '\r' or '\t')))
            {
                return new BytesData("text", bytes.Length, text, null);
            }
        }
        catch (DecoderFallbackException)
        {
            // Not text.
        }

        return new BytesData("base64", bytes.Length, Convert.ToBase64String(bytes.Span), null);
    }

    private static UTF8Encoding StrictUtf8 { get; } = new(false, throwOnInvalidBytes: true);
}
