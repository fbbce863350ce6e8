using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary><c>topics delete-records</c>: advances the log start offset of partitions.</summary>
internal static class DeleteRecordsCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options);
        Option<long?> before = new("--before-offset")
        {
            Description = "Delete the records before this offset; -1 deletes all, as in Kafka",
        };
        Option<string?> time = new("--before-time")
        {
            Description = $"Delete the records older than this time: {TimeText.Examples}",
        };
        Option<bool> all = new("--all") { Description = "Delete every acknowledged record" };
        Option<bool> dryRun = new("--dry-run") { Description = "Count the records without deleting them" };
        Confirmation confirmation = new();
        Command command = new("delete-records", "Delete the oldest records of partitions")
        {
            where, before, time, all, dryRun, confirmation.Yes,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            long? offset = context.Value(before);
            DateTimeOffset? moment = context.Value(time) is { } text ? context.Time(text) : null;
            Usage.RejectIf(
                (offset is null ? 0 : 1) + (moment is null ? 0 : 1) + (context.Value(all) ? 1 : 0) != 1,
                "give one of --before-offset, --before-time or --all");
            if (offset == Deletions.AllRecords)
            {
                context.Warn("warning: As in Kafka, --before-offset -1 deletes every record, also the last one. "
                    + "--all does the same without this warning.");
            }

            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            Dictionary<TopicPartition, long> limits = moment is null
                ? partitions.ToDictionary(partition => partition, _ => offset ?? Deletions.AllRecords)
                : await LimitsAsync(context, admin, partitions, moment.Value, cancellation);
            bool isDryRun = context.Value(dryRun);
            await RequireDeletableAsync(admin, partitions, cancellation);
            var planned = isDryRun ? await TryAsync(context, admin, limits, cancellation) : null;
            ChangeReport changes = await confirmation.ReviewAsync(
                context, await Deletions.OfRecordsAsync(context, limits, isDryRun, cancellation),
                partitions.Select(one => one.Topic), isDryRun, cancellation);
            foreach ((TopicPartition partition, Outcome<long> result) in
                (planned ?? await admin.Logs.DeleteRecordsAsync(limits, cancellation)).OrderBy(
                    pair => pair.Key.Topic, StringComparer.Ordinal).ThenBy(pair => pair.Key.Partition))
            {
                long start = result.IsOk ? result.Value : -1;
                changes.Add(
                    Explained(result), $"{partition} {(isDryRun ? "would start" : "starts")} at {start}",
                    ("partition", partition.ToString()), ("logStart", Cell.Known(start)));
            }

            int code = context.Finish(changes);
            if (code == 0 && !isDryRun && context.Screen.IsForPerson)
            {
                context.Warn("the disk space returns in whole segments, by default within about 6 minutes "
                    + "(log.retention.check.interval.ms and file.delete.delay.ms)");
            }

            return code;
        });
    }

    // The response has a code without a message, and Kafka's text for this code names no cause.
    private static Outcome Explained(Outcome result) => result.Error == ErrorCode.PolicyViolation
        ? new(result.Error, "the topic's cleanup.policy lacks delete, or the topic is the copy of a running mirror "
            + "('kraftsharp mirror status' shows those)")
        : result;

    /// <summary>Refuses the whole command for a topic whose cleanup policy forbids it. A policy that the user may not
    /// read is left to the brokers.</summary>
    private static async Task RequireDeletableAsync(
        KafkaAdmin admin, List<TopicPartition> partitions, CancellationToken cancellation)
    {
        const string Key = "cleanup.policy";
        ConfigResource[] topics = [.. partitions.Select(one => ConfigResource.Topic(one.Topic)).Distinct()];
        var configs = await admin.Configs.DescribeAsync(topics, new ConfigDetail { Keys = [Key] }, cancellation);
        foreach (ConfigResource topic in topics)
        {
            string policy = configs[topic] is { IsOk: true, Value: [{ Value: { } value }] } ? value : "delete";
            if (RecordDeletion.Refusal(topic.Name, Has("delete"), Has("compact")) is { } refusal)
            {
                throw ToolException.Of(refusal);
            }

            bool Has(string part) => policy.Contains(part, StringComparison.Ordinal);
        }
    }

    /// <summary>Returns the log start offsets that the deletion would lead to, or its errors.</summary>
    private static async Task<IReadOnlyDictionary<TopicPartition, Outcome<long>>> TryAsync(
        ToolContext context, KafkaAdmin admin, Dictionary<TopicPartition, long> limits, CancellationToken cancellation)
    {
        foreach (string topic in limits.Keys.Select(one => one.Topic).Distinct())
        {
            await new PlanChecks(admin, cancellation).RequireOnTopicAsync(topic, AclOperation.Delete);
        }

        var starts = await TopicLookup.OffsetsAsync(context, admin, limits.Keys, OffsetSpec.Earliest, cancellation);
        var ends = await TopicLookup.OffsetsAsync(context, admin, starts.Keys, OffsetSpec.Latest, cancellation);
        return ends.ToDictionary(one => one.Key, one => limits[one.Key] switch
        {
            Deletions.AllRecords => Outcome.Of(one.Value),
            >= 0 and long limit when limit <= one.Value => Outcome.Of(Math.Max(limit, starts[one.Key])),
            _ => Outcome.Failed<long>(ErrorCode.OffsetOutOfRange, $"the log ends at {one.Value}"),
        });
    }

    // Returns the offset before which each partition's records are older than the time. If all are older, that is the
    // end offset. It is read before the lookup by time, so that records which arrive meanwhile are not deleted.
    private static async Task<Dictionary<TopicPartition, long>> LimitsAsync(
        ToolContext context, KafkaAdmin admin, List<TopicPartition> partitions, DateTimeOffset time,
        CancellationToken cancellation)
    {
        var ends = await TopicLookup.OffsetsAsync(context, admin, partitions, OffsetSpec.Latest, cancellation);
        var found = await TopicLookup.OffsetsAsync(context, admin, ends.Keys, OffsetSpec.At(time), cancellation);
        return found.ToDictionary(one => one.Key, one => one.Value < 0 ? ends[one.Key] : one.Value);
    }
}
