using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Routes that show and free the disk space of a topic.</summary>
internal sealed class TopicSpaceRoutes(AdminServices services)
{
    private static readonly AdminQuery[] Deleting = [AdminQuery.TopicId, AdminQuery.DryRun, EffectReview.Force];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics/{topic_name}/sizes", Right.DescribeTopic, "The size of each live replica.", SizesAsync)
        { Response = UsageJson.Default.ReplicaSizeArray },
        new("DELETE", "/v1/topics/{topic_name}/records", Right.DeleteRecords, "Deletes all records of a topic.",
            EmptyAsync)
        {
            Response = UsageJson.Default.DeletedRecords,
            Query =
            [
                new("start_offsets", "string", "Those of a dry run, separated by commas. Newer records then stay."),
                .. Deleting,
            ],
        },
        new("DELETE", "/v1/topics/{topic_name}/partitions/{partition_id}/records", Right.DeleteRecords,
            "Deletes the oldest records of a partition. It needs one of before_offset, before_ms and all.", TrimAsync)
        {
            Response = UsageJson.Default.DeletedRecords,
            Query =
            [
                new("before_offset", "integer", "Delete the records before this offset."),
                new("before_ms", "integer", "Delete the records before the first one with this timestamp or later."),
                new("all", "boolean", "Delete every acknowledged record."),
                .. Deleting,
            ],
        },
    ];

    private static long[] ParseOffsets(string list, TopicImage topic)
    {
        long[] offsets = Array.ConvertAll(list.Split(','), text =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
                ? offset
                : throw AdminHttpException.BadRequest($"start_offsets must have offsets, not '{text}'"));
        return offsets.Length == topic.Partitions.Count
            ? offsets
            : throw new AdminHttpException(409, 40901, $"Topic {topic.Name} has "
                + $"{Amounts.Of(topic.Partitions.Count, "partition")} now, not {offsets.Length}. Nothing was deleted");
    }

    private static AdminHttpException NoLeader() =>
        AdminHttpException.Of(ErrorCode.LeaderNotAvailable, "A partition has no leader. Nothing was deleted");

    private async ValueTask<AdminResponse> SizesAsync(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        using IDisposable scope = AdminCaller.AsNode(); // DescribeLogDirs needs a right on the cluster
        IReadOnlyList<ReplicaSize[]> sizes = await services.Kafka.CallEachAsync(broker => services.Kafka.CallAsync(
            broker,
            new DescribeLogDirsRequest
            {
                Topics = [new() { Topic = topic.Name, Partitions = [.. topic.Partitions.Keys] }],
            },
            (DescribeLogDirsResponse response) => (
                from directory in response.Results
                let path = call.Caller.Allows(AclOperation.Describe) ? directory.LogDir : null
                from partition in directory.Topics.SelectMany(one => one.Partitions)
                where !partition.IsFutureKey
                let size = call.Caller.MaySeeSizeOf(topic.Name) ? partition.PartitionSize : (long?)null
                select new ReplicaSize(partition.PartitionIndex, broker, size, path))
                .ToArray()));
        return AdminResponse.Ok(
            [.. sizes.SelectMany(part => part).OrderBy(size => size.Partition)], UsageJson.Default.ReplicaSizeArray);
    }

    private async ValueTask<AdminResponse> EmptyAsync(AdminCall call)
    {
        TopicImage topic = DeletableTopic(call);
        long[]? limits = call.Query("start_offsets") is { } list ? ParseOffsets(list, topic) : null;
        LogRange[] logs = await RangesAsync(topic, topic.Partitions.Keys);
        return await DeleteAsync(call, topic, logs, log => limits?[log.Partition] ?? log.End);
    }

    private async ValueTask<AdminResponse> TrimAsync(AdminCall call)
    {
        long offset = call.QueryLong("before_offset", -1);
        long timeMs = call.QueryLong("before_ms", -1);
        if (new[] { offset >= 0, timeMs >= 0, call.Flag("all") }.Count(isGiven => isGiven) != 1)
        {
            throw AdminHttpException.BadRequest("Give one of before_offset, before_ms and all=true");
        }

        if (UnixTime.Mistake(timeMs) is { } mistake)
        {
            throw AdminHttpException.BadRequest($"before_ms is probably not meant: {mistake}");
        }

        TopicImage topic = DeletableTopic(call);
        services.In(call).Partition(topic);
        (string Topic, int Partition) key = (topic.Name, call.RouteInt("partition_id"));

        // The end is read before the lookup by time, so that the records which arrive meanwhile are not deleted.
        LogRange[] logs = await RangesAsync(topic, [key.Partition]);
        if (timeMs >= 0 && !(await services.Offsets.ListAsync([key], timeMs)).TryGetValue(key, out offset))
        {
            throw NoLeader();
        }

        return await DeleteAsync(call, topic, logs, log => offset < 0 ? log.End : offset);
    }

    private TopicImage DeletableTopic(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        if (services.Image.Mirrors.CheckWritable(topic.Id, topic.Name) is { } closed)
        {
            throw AdminHttpException.Of(ErrorCode.PolicyViolation, closed);
        }

        LogOptions log = services.Effective.LogOptionsOf(services.Image.Configs, topic.Name);
        return RecordDeletion.Refusal(topic.Name, log.IsDeleted, log.IsCompacted) is { } refusal
            ? throw AdminHttpException.Of(refusal)
            : topic;
    }

    private async Task<LogRange[]> RangesAsync(TopicImage topic, IEnumerable<int> partitions)
    {
        (string Topic, int Partition)[] keys = [.. partitions.Select(partition => (topic.Name, partition))];
        var ranges = await services.Offsets.RangesAsync(keys);
        return Array.ConvertAll(keys, key =>
            ranges[key] is ({ } start, { } end) ? new LogRange(key.Partition, start, end) : throw NoLeader());
    }

    /// <param name="limitOf">Returns the offset before which a partition's records are deleted.</param>
    private async Task<AdminResponse> DeleteAsync(
        AdminCall call, TopicImage topic, LogRange[] logs, Func<LogRange, long> limitOf)
    {
        LogRange[] after = Array.ConvertAll(logs, log => limitOf(log) <= log.End
            ? log with { Start = Math.Max(log.Start, limitOf(log)) }
            : throw AdminHttpException.Of(ErrorCode.OffsetOutOfRange,
                $"Partition {log.Partition} ends at offset {log.End}, before {limitOf(log)}. Nothing was deleted"));
        long kept = after.Sum(log => log.End - log.Start);
        long records = logs.Sum(log => log.End - log.Start) - kept;
        call.Review(TopicEffects.OfDeletedRecords(topic.Name, records, kept));
        var byLeader = after.GroupBy(log => services.Kafka.LeaderOf(topic.Name, log.Partition));
        foreach (var led in call.IsDryRun ? [] : byLeader)
        {
            DeleteRecordsRequest request = new() { TimeoutMs = 10_000, Topics = [new() { Name = topic.Name }] };
            request.Topics[0].Partitions = [.. led.Select(log => new DeleteRecordsRequest.DeleteRecordsPartition
                { PartitionIndex = log.Partition, Offset = log.Start })];
            AdminHttpException.ThrowIf(await services.Kafka.CallAsync(led.Key, request, (DeleteRecordsResponse done) =>
                done.Topics[0].Partitions.Select(one => one.ErrorCode).FirstOrDefault(code => code != ErrorCode.None)));
        }

        return AdminResponse.Ok(
            new(records, kept, Array.ConvertAll(after, log => log.Start)), UsageJson.Default.DeletedRecords);
    }
}
