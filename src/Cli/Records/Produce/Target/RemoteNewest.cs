using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce.Target;

/// <summary>Reads a topic's <see cref="NewestRecords"/> from a cluster, by default without a long wait for a broker
/// that hangs.</summary>
/// <remarks>A writer must not take its own records for the topic's. So the work has two steps: the writer waits until
/// the offsets are known, and the records below those offsets are fetched while it writes.</remarks>
internal sealed class RemoteNewest(
    ToolContext context, KafkaAdmin admin, TopicView topic, CancellationToken cancellation)
{
    // The limit of each step of a quick look. A long --timeout-ms does not raise it.
    private static readonly TimeSpan MaxStepTime = TimeSpan.FromSeconds(5);

    // The first response shows that the network and this machine are fast enough. A leader that needs this much longer
    // than another one is left out.
    private static readonly TimeSpan SlowLeaderWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(50);

    private bool _isLate;

    /// <summary>The time for which each step waits for all partitions. Null for a quick look.</summary>
    public TimeSpan? Patience { get; init; }

    /// <summary>True if a partition was left out, or the records could not be fetched.</summary>
    public bool IsIncomplete { get; private set; }

    private TimeSpan StepTime =>
        Patience ?? (context.DetailTimeout < MaxStepTime ? context.DetailTimeout : MaxStepTime);

    /// <summary>True for a timeout or an unavailable partition, and false for a refusal.</summary>
    public static bool IsOutage(Exception error) =>
        error is OperationCanceledException or TimeoutException or KafkaException { IsRetriable: true };

    /// <summary>Returns the offsets of the partitions whose leaders respond in time.</summary>
    public async Task<LogRange[]> ListRangesAsync()
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(StepTime);
        var byLeader = topic.Partitions.GroupBy(one => one.LeaderId, one => new TopicPartition(topic.Name, one.Index));
        _isLate = Patience is null && byLeader.Any(led => led.Key < 0);
        byLeader = byLeader.Where(led => led.Key >= 0 || Patience is not null);
        LogRange[] found = [.. (await Task.WhenAll(byLeader.Select(AskAsync))).SelectMany(ranges => ranges)];
        IsIncomplete = found.Length < topic.Partitions.Count;
        return found;

        async Task<LogRange[]> AskAsync(IEnumerable<TopicPartition> led)
        {
            try
            {
                var ends = await admin.Logs.ListOffsetsAsync(led, OffsetSpec.Latest, cancellation: deadline.Token);
                var starts = await admin.Logs.ListOffsetsAsync(led, OffsetSpec.Earliest, cancellation: deadline.Token);
                if (Patience is null)
                {
                    deadline.CancelAfter(SlowLeaderWait);
                }

                return
                [
                    .. led.Select(one => new LogRange(one.Partition, starts[one].Value.Offset, ends[one].Value.Offset)),
                ];
            }
            catch (Exception error) when (error is KafkaException or OperationCanceledException)
            {
                Interlocked.CompareExchange(ref _isLate, IsOutage(error), false);
                return [];
            }
        }
    }

    /// <summary>Returns no records if they cannot be read in time.</summary>
    public async Task<NewestRecords> ReadAsync(LogRange[] ranges)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(StepTime);
        try
        {
            NewestRecords newest = await FetchAllAsync(ranges, deadline.Token).WaitAsync(deadline.Token);
            newest.IsPartial = _isLate;
            return newest;
        }
        catch (Exception error) when (error is KafkaException or KafkaConfigException or OperationCanceledException)
        {
            IsIncomplete = true;
            return new() { IsPartial = _isLate || IsOutage(error) };
        }
    }

    private async Task<NewestRecords> FetchAllAsync(LogRange[] ranges, CancellationToken deadline)
    {
        ConsumerOptions options = context.Config(warns: false).Ignore("here", "group.id", "enable.auto.commit")
            .Build(ConsumerOptions.FromProperties);
        await using KafkaConsumer consumer = KafkaConsumer.Create(options with
        {
            OffsetReset = Client.Consumer.OffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadUncommitted,
            FetchMinBytes = 0,
            MaxPartitionFetchBytes = NewestRecords.FetchBytes,
        });
        return await NewestRecords.ReadAsync(ranges, FetchAsync);

        async Task FetchAsync(NewestRecords newest, int index, long start, long end)
        {
            TopicPartition partition = new(topic.Name, index);
            consumer.Assign([partition]);
            consumer.Seek(partition, start);
            while ((consumer.Position(partition) ?? start) <= start)
            {
                using FetchedRecords fetched = await consumer.PollAsync(PollTime, deadline);
                foreach (PartitionRecords records in fetched.Partitions)
                {
                    Add(newest, records, end);
                }
            }
        }
    }

    private static void Add(NewestRecords newest, PartitionRecords records, long end)
    {
        foreach (RecordView record in records)
        {
            if (record.Offset < end)
            {
                newest.Add(record);
            }
        }
    }
}
