using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Groups;

/// <summary>The member processes of one group that reads six partitions, with those that have ended.</summary>
/// <param name="name">The name of the topic and the group.</param>
internal sealed class MemberGroup(GroupClient client, string bootstrap, string name) : IDisposable
{
    private const int Partitions = 6;

    private static readonly ErrorCode[] CoordinatorErrors =
        [ErrorCode.GroupLoadInProgress, ErrorCode.GroupCoordinatorNotAvailable, ErrorCode.NotCoordinatorForGroup];

    private readonly List<MemberProcess> _running = [];
    private readonly List<MemberProcess> _left = [];
    private readonly List<MemberProcess> _killed = [];

    /// <summary>The number of times that a record was printed again.</summary>
    public int Duplicates => All.Sum(member => member.Printed) - CountOf(All);

    // A kill can cut the last line short, so the copy of a killed member comes last.
    private IEnumerable<MemberProcess> All => _running.Concat(_left).Concat(_killed);

    public async Task JoinAsync(string protocol) =>
        _running.Add(await MemberPrograms.StartAsync(client, bootstrap, name, protocol));

    /// <summary>Kills the oldest member, or lets it leave.</summary>
    public async Task RemoveOldestAsync(bool kills)
    {
        MemberProcess gone = _running[0];
        _running.RemoveAt(0);
        if (kills)
        {
            _killed.Add(gone);
            gone.Kill();
        }
        else
        {
            _left.Add(gone);
            await gone.StopAsync();
        }
    }

    public Task ProduceAsync(IEnumerable<string> lines) => BuiltTool.ProduceAsync(bootstrap, name, lines);

    /// <summary>Waits until the group is stable, with as many members as are running.</summary>
    public async Task WaitUntilStableAsync()
    {
        using IAdminClient admin = new AdminClientBuilder(
            new AdminClientConfig { BootstrapServers = bootstrap }).Build();
        ConsumerGroupDescription? group = null;
        await Wait.UntilAsync(
            async () =>
            {
                try
                {
                    group = (await admin.DescribeConsumerGroupsAsync([name])).ConsumerGroupDescriptions[0];
                }
                catch (DescribeConsumerGroupsException error)
                {
                    // Unlike Java's client, librdkafka does not repeat this call while the coordinator loads or moves.
                    group = error.Results.ConsumerGroupDescriptions[0];
                    Assert.Contains(group.Error.Code, CoordinatorErrors);
                }

                return group.State == ConsumerGroupState.Stable && group.Members.Count == _running.Count;
            },
            () => $"{group?.State}, {group?.Error.Code}; {this}");
    }

    /// <summary>Waits until this number of records is committed and printed, for as long as commits advance. Members
    /// retry commits that a rebalance rejected.</summary>
    public async Task WaitForAsync(int count)
    {
        using IConsumer<string, string> reader = new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = bootstrap, GroupId = name }).Build();
        while (Committed(reader) is var before && before < count)
        {
            await Wait.UntilAsync(() => Committed(reader) > before, () => $"{before} of {count}; {this}");
        }

        await Wait.UntilAsync(() => CountOf(All) >= count, ToString);
    }

    /// <summary>Stops the members, and asserts that they read these lines, in order for each key.</summary>
    public async Task StopAndCompareAsync(IReadOnlyList<string> lines)
    {
        await Task.WhenAll(_running.Select(member => member.StopAsync()));
        Flights.AssertSame(lines, [.. All.SelectMany(member => member.Records).DistinctBy(record => record.Key)
            .OrderBy(record => int.Parse(record.Key.Partition, null))
            .ThenBy(record => int.Parse(record.Key.Offset, null))
            .Select(record => record.Value)]);
    }

    /// <summary>Asserts that no two members that were not killed processed the same record.</summary>
    public void AssertNoSharedRecord() => Assert.All(
        _running.Concat(_left).SelectMany(member => member.Records.Keys).GroupBy(record => record),
        record => Assert.Single(record));

    public void Dispose()
    {
        foreach (MemberProcess member in All)
        {
            member.Dispose();
        }
    }

    public override string ToString() => string.Join("; ", All);

    private static int CountOf(IEnumerable<MemberProcess> members) =>
        members.SelectMany(member => member.Records.Keys).Distinct().Count();

    /// <summary>Returns 0 while the coordinator changes, because librdkafka does not retry this call.</summary>
    private long Committed(IConsumer<string, string> reader)
    {
        try
        {
            IEnumerable<TopicPartition> all = Enumerable.Range(0, Partitions).Select(i => new TopicPartition(name, i));
            return reader.Committed(all, Wait.Timeout).Sum(offset => Math.Max(0, offset.Offset.Value));
        }
        catch (KafkaException error) when (error.Error.Code is ErrorCode.NotCoordinatorForGroup
            or ErrorCode.GroupLoadInProgress or ErrorCode.GroupCoordinatorNotAvailable)
        {
            return 0;
        }
    }
}
