using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the <see cref="FinishedOffsets"/> of newly assigned partitions, and checks them against the log.
/// It also passes on their <see cref="CrashCounts"/>.</summary>
/// <remarks>The lists only save repetitions, so the worker starts without them after an error or a timeout.</remarks>
internal sealed class HandoverReader(KafkaConsumer source, ILogger logger)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(200);

    /// <summary>Gives each valid list to the handover of its partition.</summary>
    public async Task ReadAsync(Dictionary<TopicPartition, Handover> assigned, CancellationToken halted)
    {
        if (assigned.Count == 0)
        {
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(halted);
        limit.CancelAfter(TimeLimit);
        try
        {
            Dictionary<TopicPartition, Claim> claims = [];
            foreach (var (partition, commit) in await CommittedAsync([.. assigned.Keys], limit.Token))
            {
                OffsetAndMetadata rest = assigned[partition].Crashes.Inherit(commit);
                if (FinishedOffsets.Parse(rest) is { } finished)
                {
                    claims[partition] = new(finished, commit.Offset, assigned[partition]);
                }
            }

            if (claims.Count > 0)
            {
                await VerifyAsync(claims, limit.Token);
            }
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            halted.ThrowIfCancellationRequested();
            ServiceLogMessages.HandoverFailed(logger, error is KafkaException ? error.Message : "no response in time");
        }
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        TopicPartition[] partitions, CancellationToken cancellation)
    {
        try
        {
            return await source.CommittedAsync(partitions, cancellation);
        }
        catch (KafkaException)
        {
            // The consumer's own lookup fails if the next rebalance has already begun.
            await using KafkaAdmin admin = KafkaAdmin.Create(source.Options);
            string group = source.Options.GroupId!;
            return await admin.Groups.ListOffsetsAsync(group, partitions, requireStable: false, cancellation);
        }
    }

    // Reads the last finished record of each list (its anchor), and compares its fingerprint. The worker's own consumer
    // is inside a poll, so a second consumer does that, without joining the group.
    private async Task VerifyAsync(Dictionary<TopicPartition, Claim> claims, CancellationToken cancellation)
    {
        await using KafkaConsumer reader = KafkaConsumer.Create(
            source.Options with { GroupInstanceId = null, Interceptors = [], OffsetReset = OffsetReset.Earliest });
        var ends = await reader.EndOffsetsAsync(claims.Keys, cancellation);
        HashSet<TopicPartition> open = [.. claims.Keys.Where(it => claims[it].Finished.Anchor < ends[it].Offset)];
        reader.Assign([.. open]);
        foreach (TopicPartition partition in open)
        {
            reader.Seek(partition, claims[partition].Finished.Anchor);
        }

        while (open.Count > 0)
        {
            using FetchedRecords fetched = await reader.PollAsync(PollTime, cancellation);
            fetched.CopyWhile(CheckFirst);

            // Compaction can have removed the anchor, and no later record may exist. A position beyond the anchor ends
            // the wait for that partition, and its list is not used.
            open.RemoveWhere(it => reader.Position(it) > claims[it].Finished.Anchor);
            foreach (TopicPartition partition in reader.Assigned.Except(open))
            {
                reader.Pause(partition);
            }
        }

        bool CheckFirst(ConsumerRecord record)
        {
            (FinishedOffsets finished, long commit, Handover handover) = claims[record.TopicPartition];
            if (open.Remove(record.TopicPartition)
                && FinishedOffsets.FingerprintOf(record, source.Options.GroupId!) == finished.Fingerprint)
            {
                long count = finished.Runs.Sum(run => run.End - run.Start);
                ServiceLogMessages.HandoverFound(logger, record.TopicPartition, count, commit);
                handover.Inherit(finished, commit, record.LeaderEpoch);
            }

            return false;
        }
    }

    private sealed record Claim(FinishedOffsets Finished, long Commit, Handover Handover);
}
