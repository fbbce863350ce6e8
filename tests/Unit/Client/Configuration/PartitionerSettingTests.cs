using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Tests.Unit.Client.Configuration;

/// <summary>A setting that decides where records go is followed or refused.</summary>
public sealed class PartitionerSettingTests
{
    [Theory]
    [InlineData("partitioner=consistent_random", true)]
    [InlineData("partitioner=ConsistentRandom", true)]
    [InlineData("partitioner=murmur2_random", false)]
    [InlineData("partitioner=fnv1a partitioner.class=Crc32Partitioner", true)]
    [InlineData("partitioner.class=org.apache.kafka.clients.producer.internals.DefaultPartitioner", false)]
    public void Algorithm_ThatTheClientHas_IsSelected(string settings, bool usesCrc32)
    {
        using KafkaProducer producer = KafkaProducer.Create(Read(settings));

        Assert.Equal(usesCrc32, producer.Options.Partitioner is Crc32Partitioner);
    }

    [Theory]
    [InlineData("random")]
    [InlineData("consistent")]
    [InlineData("murmur2")]
    [InlineData("fnv1a_random")]
    public void Algorithm_ThatTheClientLacks_IsRefused(string algorithm) =>
        Assert.Equal("partitioner", Assert.Throws<KafkaConfigException>(() => Read($"partitioner={algorithm}")).Key);

    [Fact]
    public void Class_ThatTheClientLacks_IsRefusedUnlessCodeSetsAPartitioner()
    {
        ProducerOptions options = Read("partitioner.class=com.example.ByRegion");

        Assert.Equal("partitioner.class", Assert.Throws<KafkaConfigException>(() => KafkaProducer.Create(options)).Key);
        KafkaProducer.Create(options with { Partitioner = new Crc32Partitioner() }).Dispose();
    }

    private static ProducerOptions Read(string settings) => ProducerOptions.FromProperties(
        $"bootstrap.servers=127.0.0.1:1 {settings}".Split(' ').Select(setting => setting.Split('='))
            .Select(parts => KeyValuePair.Create(parts[0], parts[1])));
}
