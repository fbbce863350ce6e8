using KRaftSharp.Log;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Routes that show and free the disk space of a topic.</summary>
internal sealed class TopicSpaceRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics/{topic_name}/sizes", Right.DescribeTopic, "The size of each live replica.", SizesAsync)
        { Response = UsageJson.Default.ReplicaSizeArray },
        new("DELETE", "/v1/topics/{topic_name}/records", Right.DeleteRecords, "Deletes all records of a topic.",
            EmptyAsync)
        { Response = UsageJson.Default.DeletedRecords, Query = [AdminQuery.DryRun, EffectReview.Force] },
    ];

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
        TopicImage topic = services.In(call).Topic(services.Image);
        if (services.Image.Mirrors.CheckWritable(topic.Id, topic.Name) is { } closed)
        {
            throw AdminHttpException.Of(ErrorCode.PolicyViolation, closed);
        }

        LogOptions log = services.Effective.LogOptionsOf(services.Image.Configs, topic.Name);
        if (RecordDeletion.Refusal(topic.Name, log.IsDeleted, log.IsCompacted) is { } refusal)
        {
            throw AdminHttpException.Of(refusal);
        }

        (string Topic, int Partition)[] keys = [.. topic.Partitions.Keys.Select(partition => (topic.Name, partition))];
        var starts = await services.Offsets.ListAsync(keys, OffsetCalls.Earliest);
        var ends = await services.Offsets.ListAsync(keys, OffsetCalls.Latest);
        if (Math.Min(starts.Count, ends.Count) < keys.Length)
        {
            throw AdminHttpException.Of(ErrorCode.LeaderNotAvailable, "A partition has no leader. Nothing was deleted");
        }

        long records = ends.Values.Sum() - starts.Values.Sum();
        call.Review(TopicEffects.OfDeletedRecords(topic.Name, records, kept: 0));
        var byLeader = keys.GroupBy(key => services.Kafka.LeaderOf(topic.Name, key.Partition));
        foreach (var led in call.IsDryRun ? [] : byLeader)
        {
            DeleteRecordsRequest request = new() { TimeoutMs = 10_000, Topics = [new() { Name = topic.Name }] };
            request.Topics[0].Partitions = [.. led.Select(key => new DeleteRecordsRequest.DeleteRecordsPartition
                { PartitionIndex = key.Partition, Offset = ends[key] })];
            AdminHttpException.ThrowIf(await services.Kafka.CallAsync(led.Key, request, (DeleteRecordsResponse done) =>
                done.Topics[0].Partitions.Select(one => one.ErrorCode).FirstOrDefault(code => code != ErrorCode.None)));
        }

        return AdminResponse.Ok(new(records), UsageJson.Default.DeletedRecords);
    }
}
