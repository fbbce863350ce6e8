using System.Collections.Concurrent;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Asks the brokers regularly how a queue worker's group advances, and names what keeps it from that.
/// </summary>
/// <remarks>To a member, an empty queue looks like one that stands still. If a job at offset 7 runs for an hour, the
/// broker delivers nothing beyond offset 2,007 to any member, and answers their fetches without an error.</remarks>
internal sealed class ProgressMonitor(
    KafkaShareConsumer consumer, KafkaAdmin admin, QueueWorkerOptions options, ServiceState state)
{
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstCheckTimeout = TimeSpan.FromSeconds(5);

    // A new member gets its partitions after a few heartbeats.
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(15);

    private readonly string _group = options.ShareConsumer.GroupId;
    private readonly ConcurrentDictionary<TopicPartition, (int Count, string Reason)> _failedAcks = [];
    private long _assignedAt = TimeProvider.System.GetTimestamp();
    private bool _mayReadSettings = true;
    private int _checksWithProblem;

    public ShareGroupSettings Settings { get; private set; } = new();

    /// <summary>True while the worker reports an outage, whose exception says more than the full window that follows.
    /// </summary>
    public bool IsOutage { get; set; }

    public void OnAcknowledged(AcknowledgementOutcome outcome)
    {
        if (outcome.Error is { Message: var reason })
        {
            _failedAcks[outcome.Partition] = (_failedAcks.GetValueOrDefault(outcome.Partition).Count + 1, reason);
        }
        else
        {
            _failedAcks.TryRemove(outcome.Partition, out _);
        }
    }

    /// <summary>Reads the group's settings before the worker joins, while it can still see that the group is new.
    /// </summary>
    public Task PrepareAsync(CancellationToken stopping) =>
        TryAsync(async limit => { await ReadSettingsAsync(limit); return null; }, FirstCheckTimeout, stopping);

    /// <param name="review">Gives the progress to the worker, and returns what it concludes.</param>
    public async Task RunAsync(Func<List<ShareProgress>, ProgressHistory> review, CancellationToken stopping)
    {
        TimeSpan period = TimeSpan.FromTicks(
            Math.Clamp(options.OutageGracePeriod.Ticks / 3, TimeSpan.TicksPerSecond, MaxPeriod.Ticks));
        while (true)
        {
            await Task.Delay(period, stopping);
            string? problem = await TryAsync(limit => FindProblemAsync(review, limit), MaxPeriod, stopping);

            // One check can meet a change of leader. And what the consumer itself waits for is the better reason.
            _checksWithProblem = problem is null || consumer.WaitReason is not null ? 0 : _checksWithProblem + 1;
            if (_checksWithProblem < 2)
            {
                state.EndWait(this);
                continue;
            }

            state.BeginWait(this, problem!);
            if (_checksWithProblem == 2)
            {
                QueueLogMessages.Stalled(state.Logger, _group, problem!);
            }
        }
    }

    private static async Task<string?> TryAsync(
        Func<CancellationToken, Task<string?>> check, TimeSpan timeout, CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(timeout);
        try
        {
            return await check(limit.Token);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            stopping.ThrowIfCancellationRequested();
            return "the brokers cannot read the state of its share group, which is in __share_group_state: "
                + (error is KafkaException ? error.Message : "no response in time");
        }
    }

    private async Task ReadSettingsAsync(CancellationToken cancellation)
    {
        if (!_mayReadSettings)
        {
            return;
        }

        ShareGroupSettings before = Settings;
        try
        {
            Settings = ShareGroupSettings.From(
                await admin.Configs.DescribeAsync(ConfigResource.Group(_group), cancellation));
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.GroupAuthorizationFailed or ErrorCode.InvalidRequest)
        {
            _mayReadSettings = false;
            QueueLogMessages.SettingsUnknown(state.Logger, _group, error.Message);
        }

        if (Settings.DeadLetterTopic is "" && before.DeadLetterTopic is not "")
        {
            QueueLogMessages.NoDeadLetterTopic(state.Logger, _group);
        }

        if (Settings.StartsAtEnd && !before.StartsAtEnd)
        {
            bool isNew = true;
            try
            {
                var offsets = await admin.ShareGroups.ListOffsetsAsync(_group, cancellation: cancellation);
                isNew = options.Topics.Except(offsets.Where(it => !it.Value.IsOk || it.Value.Value.StartOffset >= 0)
                    .Select(it => it.Key.Topic)).Any();
            }
            catch (Exception error) when (error is KafkaException or OperationCanceledException)
            {
                // A group that does not exist is new, and so, probably, is one whose coordinator is not ready.
            }

            if (isNew)
            {
                QueueLogMessages.StartsAtEnd(state.Logger, _group);
            }
        }
    }

    private async Task<string?> FindProblemAsync(
        Func<List<ShareProgress>, ProgressHistory> review, CancellationToken cancellation)
    {
        await ReadSettingsAsync(cancellation);
        TopicPartition[] assigned = [.. consumer.Assigned];
        if (assigned.Length == 0)
        {
            return TimeProvider.System.GetElapsedTime(_assignedAt) < JoinTime
                ? null
                : "its share group has given it no partition. The brokers must be able to create and write "
                    + "__share_group_state: with fewer than three, lower "
                    + "share.coordinator.state.topic.replication.factor and share.coordinator.state.topic.min.isr";
        }

        _assignedAt = TimeProvider.System.GetTimestamp();
        ProgressHistory history = review(await ReadProgressAsync(assigned, cancellation));
        foreach (TopicPartition moved in _failedAcks.Keys.Except(history.Standing.Select(it => it.Partition)))
        {
            _failedAcks.TryRemove(moved, out _);
        }

        if (_failedAcks.FirstOrDefault(it => it.Value.Count > 1) is { Value.Reason: { } reason, Key: var partition })
        {
            return $"the broker does not store its acknowledgements for {partition}: {reason}";
        }

        return history.Blocked is [var blocked, ..] && !IsOutage
            ? $"the job at {blocked.Partition} offset {blocked.Start} is not finished, and the broker delivers only "
                + $"{Settings.Window} offsets beyond it (share.partition.max.record.locks)"
            : null;
    }

    private async Task<List<ShareProgress>> ReadProgressAsync(TopicPartition[] assigned, CancellationToken cancellation)
    {
        // The broker computes the lag from this end offset or a later one.
        var ends = await admin.Logs.ListOffsetsAsync(assigned, OffsetSpec.Latest, cancellation: cancellation);
        var offsets = await admin.ShareGroups.ListOffsetsAsync(_group, assigned, cancellation);
        return
        [
            .. from entry in offsets
               let offset = entry.Value.Value
               where ends[entry.Key].IsOk
               let end = ends[entry.Key].Value.Offset
               let finished = offset.Lag < 0 || offset.StartOffset < 0 ? 0 : end - offset.StartOffset - offset.Lag
               select new ShareProgress(entry.Key, offset.StartOffset, end, finished),
        ];
    }
}
