using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Network;

/// <summary>A connection that reuses the objects of its requests responds as a new connection does.</summary>
public sealed class ReusedCallTests
{
    private const int Partitions = 4;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Requests_OnOneConnection_GetTheBytesThatNewConnectionsGet(ulong seed)
    {
        (ManualCluster reusing, ManualCluster renewing) = (NewCluster(), NewCluster());
        ManualConnection connection = reusing.Connect();
        Prng random = new(seed);
        for (int i = 0; i < 400; i++)
        {
            bool isProduce = i / 20 % 2 == 0;
            IApiMessage request = isProduce ? NextProduce(random) : NextFetch(random);
            short version = (short)(isProduce ? 8 + random.Below(5) : 12);

            IApiMessage expected = renewing.Connect().Send<IApiMessage>(request, version).Await();
            IApiMessage actual = connection.Send<IApiMessage>(request, version).Await();

            Assert.Equal(MessageCodec.Encode(expected, version), MessageCodec.Encode(actual, version));
        }

        for (int partition = 0; partition < Partitions; partition++)
        {
            Assert.Equal(renewing.Log(1, partition).LogEndOffset, reusing.Log(3, partition).LogEndOffset);
        }
    }

    private static ManualCluster NewCluster() => new ManualCluster().WithOrders(partitions: Partitions);

    /// <summary>One in ten is unknown.</summary>
    private static int NextPartition(Prng random) => random.Below(10) == 0 ? Partitions : random.Below(Partitions);

    /// <summary>Repeats topics and partitions, and has some batches with a record error.</summary>
    private static ProduceRequest NextProduce(Prng random)
    {
        ProduceRequest request = new() { Acks = random.Below(2) == 0 ? Orders.AcksAll : (short)1, TimeoutMs = 1000 };
        for (int topics = 1 + random.Below(2); topics > 0; topics--)
        {
            ProduceRequest.TopicProduceData topic = new() { Name = Orders.Name };
            for (int count = 1 + random.Below(2); count > 0; count--)
            {
                byte[] batch = random.Below(12) == 0 ? BatchFromTheFuture() : Orders.Batch(1 + random.Below(3000));
                topic.PartitionData.Add(new() { Index = NextPartition(random), Records = batch });
            }

            request.TopicData.Add(topic);
        }

        return request;
    }

    /// <summary>Has offsets beyond the end, and epochs from which the log diverges.</summary>
    private static FetchRequest NextFetch(Prng random)
    {
        FetchRequest request = Orders.From(new long[1 + random.Below(3)]);
        (request.MaxWaitMs, request.IsolationLevel) = (10 * random.Below(2), (sbyte)random.Below(2));
        foreach (FetchRequest.FetchPartition partition in request.Topics[0].Partitions)
        {
            partition.Partition = NextPartition(random);
            partition.FetchOffset = random.Below(8) == 0 ? 100_000 : random.Below(8);
            partition.LastFetchedEpoch = random.Below(2) - 1;
            partition.PartitionMaxBytes = random.Below(6000);
        }

        return request;
    }

    private static byte[] BatchFromTheFuture()
    {
        using RecordBatchBuilder builder = new();
        builder.Append(long.MaxValue / 2, null, new byte[1]);
        return builder.Build().ToArray();
    }
}
