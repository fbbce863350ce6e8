using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Sessions;

/// <summary>A session reads only the partitions that have changed, so it must learn of each change. The judge is a
/// fetch on a new connection, which reads them all.</summary>
public sealed class SessionEquivalenceTests
{
    private const int Seeds = 12;
    private const int Steps = 60;

    [Fact]
    public void Session_AnyChanges_GetsWhatAFetchWithoutOneGets()
    {
        int first = GeneratedValues.First(usual: 1);
        HashSet<ErrorCode> seen = [];
        foreach (int seed in Enumerable.Range(first, Seeds))
        {
            try
            {
                seen.UnionWith(Run(new Prng((ulong)seed)));
            }
            catch (Exception error)
            {
                throw new InvalidOperationException($"KRAFTSHARP_SEED={seed}: {error.Message}", error);
            }
        }

        Assert.Superset(
            new HashSet<ErrorCode>
            {
                ErrorCode.OffsetOutOfRange, ErrorCode.FencedLeaderEpoch, ErrorCode.TopicAuthorizationFailed,
                ErrorCode.UnknownTopicOrPartition,
            },
            seen);
    }

    private static IEnumerable<ErrorCode> Run(Prng random)
    {
        ChangingTopics topics = new(random);
        JudgedReader[] readers = [.. Enumerable.Range(0, 4).Select(i => new JudgedReader(topics, random, i % 2 == 0))];
        for (int step = 0; step < Steps; step++)
        {
            Array.ForEach(readers, reader => reader.CatchUp());
            if (random.Below(8) == 0)
            {
                // As in Kafka, a fetch is authorized when it arrives, so no fetch is parked during this change.
                topics.ChangeAnAcl();
                continue;
            }

            JudgedReader[] parked = Array.FindAll(readers, _ => random.Below(3) > 0);
            Array.ForEach(parked, reader => reader.Park());
            topics.Change();
            Array.ForEach(parked, reader => reader.AssertAwakeIfThereIsNews());
            Array.ForEach(parked, reader => reader.AwaitParked());
        }

        Array.ForEach(readers, reader => reader.Close());
        Assert.All(topics.Cluster.Nodes[1..], node =>
        {
            Assert.All(node.Replicas!.Partitions, partition => Assert.True(partition.Consumers.IsEmpty));
            Assert.Equal(0, node.Replicas.KeptSessions.Bytes);
        });
        return readers.SelectMany(reader => reader.Errors);
    }
}
