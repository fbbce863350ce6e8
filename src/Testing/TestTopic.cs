using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Testing.Records;

namespace KRaftSharp.Testing;

/// <summary>A topic of a test cluster. Its requests skip the request faults that a test injects, and its calls time out
/// after <see cref="TestClusterOptions.WaitTimeout"/>. It converts implicitly to its name.</summary>
public sealed class TestTopic
{
    private readonly KafkaTestCluster _cluster;

    internal TestTopic(KafkaTestCluster cluster, string name) => (_cluster, Name) = (cluster, name);

    public string Name { get; }

    [return: NotNullIfNotNull(nameof(topic))]
    public static implicit operator string?(TestTopic? topic) => topic?.Name;

    /// <summary>Writes a record, and waits for its acknowledgement. The key and the value are text or bytes.</summary>
    public Task<RecordMetadata> ProduceAsync(TestBytes? key, TestBytes? value) =>
        ProduceAsync(new NewTestRecord { Key = key, Value = value });

    /// <summary>Writes a record with headers, a partition or a timestamp, and waits for its acknowledgement.</summary>
    public Task<RecordMetadata> ProduceAsync(NewTestRecord record) => _cluster.Deadline.RunAsync(
        () => $"the acknowledgement of a record for {Name}",
        async limit =>
        {
            RequirePartition(record.Partition);
            return await _cluster.Own.Producer.SendAsync(record.For(Name, _cluster.Clock.GetUtcNow()), limit);
        });

    /// <summary>Returns what a <c>read_committed</c> consumer can read now, sorted by partition and offset. It does not
    /// wait for an open transaction.</summary>
    /// <param name="includeUncommitted">True to add the records of open and aborted transactions.</param>
    public Task<IReadOnlyList<TestRecord>> ReadAsync(bool includeUncommitted = false) => _cluster.Deadline.RepeatAsync(
        () => $"the records of {Name}",
        async limit =>
        {
            var ranges = await new TopicReader(_cluster.Own.Admin, Name, !includeUncommitted).RangesAsync(limit);
            await using KafkaConsumer consumer = _cluster.Own.NewConsumer(!includeUncommitted);
            return await TopicReader.ReadAsync(consumer, ranges, limit);
        });

    /// <summary>Waits until the topic exists and has at least this many committed records, and returns all of them.
    /// </summary>
    public Task<IReadOnlyList<TestRecord>> WaitForAsync(int count = 1)
    {
        IReadOnlyList<TestRecord>? records = null;
        Dictionary<TopicPartition, (long Start, long End)> read = [];
        return _cluster.Deadline.RepeatAsync(
            () => $"record {count} of {Name}, which {(records is null ? "does not exist" : $"has {records.Count}")}",
            async limit =>
            {
                await Wait.PollAsync(() => HasEnoughAsync(limit), limit);
                return records!;
            });

        async Task<bool> HasEnoughAsync(CancellationToken limit)
        {
            if (_cluster.HasTopic(Name)
                && await new TopicReader(_cluster.Own.Admin, Name, onlyCommitted: true).RangesAsync(limit) is var ranges
                && ranges.Except(read).Any())
            {
                await using KafkaConsumer consumer = _cluster.Own.NewConsumer();
                (records, read) = (await TopicReader.ReadAsync(consumer, ranges, limit), ranges);
            }

            return records?.Count >= count;
        }
    }

    /// <summary>Returns the node that leads a partition, for example to kill it.</summary>
    public Task<TestNode> LeaderAsync(int partition = 0) =>
        _cluster.Deadline.RepeatAsync(() => $"a leader of {Name}-{partition}", LeadershipOf(partition).FindAsync);

    /// <summary>Moves the leadership of a partition to another node, and returns that.</summary>
    /// <exception cref="InvalidOperationException">No other replica runs and is in sync.</exception>
    public Task<TestNode> MoveLeaderAsync(int partition = 0) =>
        _cluster.Deadline.RepeatAsync(() => $"a new leader of {Name}-{partition}", LeadershipOf(partition).MoveAsync);

    public override string ToString() => Name;

    private Leadership LeadershipOf(int partition)
    {
        RequirePartition(partition);
        return new(_cluster, new TopicPartition(Name, partition));
    }

    // Throws at once for a partition that does not exist. A client would instead wait for the partition to be added.
    private void RequirePartition(int? partition)
    {
        int? count = _cluster.Nodes.Max(
            node => node.Node is { } running && running.Image.Topics.TryGet(Name, out TopicImage? topic)
                ? topic.Partitions.Count
                : (int?)null);
        if (partition < 0 || partition >= count)
        {
            throw new ArgumentOutOfRangeException(nameof(partition), $"{Name} has no partition {partition}");
        }
    }
}
