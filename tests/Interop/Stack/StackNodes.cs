using Confluent.Kafka;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A cluster on which the applications run.</summary>
internal sealed class StackNodes(int count) : ThreeNodes
{
    public string RegistryUrls => string.Join(',', Enumerable.Range(1, count).Select(id => RegistryOf($"{id}")));

    protected override int NodeCount => count;

    protected override string Configs => $"""
        num.partitions=3
        offsets.topic.num.partitions=3
        transaction.state.log.num.partitions=3
        schema.registry.listeners={RegistryOf("{id}")}
        """;

    /// <summary>Runs the tool, with time for a machine on which many JVMs start.</summary>
    public Task<string> RunAsync(params string[] arguments) => ToolAsync([.. arguments, "--timeout-ms", "120000"]);

    /// <summary>Returns the committed values of a topic. An open transaction hides the later ones.</summary>
    public Task<List<string>> ReadAsync(string topic) =>
        Task.Factory.StartNew(() => Read(topic), TaskCreationOptions.LongRunning);

    private string RegistryOf(string id) => $"http://127.0.0.{id}:{SparePort}";

    private List<string> Read(string topic)
    {
        using IConsumer<Ignore, string> reader = new ConsumerBuilder<Ignore, string>(new ConsumerConfig
        {
            BootstrapServers = Bootstrap,
            GroupId = "audit",
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            IsolationLevel = IsolationLevel.ReadCommitted,
            FetchWaitMaxMs = 100,
        }).SetLogHandler((_, _) => { }).Build();
        HashSet<int> unread = [0, 1, 2];
        reader.Assign(unread.Select(partition => new TopicPartitionOffset(topic, partition, Offset.Beginning)));
        List<string> values = [];
        while (unread.Count > 0)
        {
            var next = reader.Consume(Workbench.Limit) ?? throw new TimeoutException($"cannot read {topic} to its end");
            if (next.IsPartitionEOF)
            {
                unread.Remove(next.Partition);
            }
            else
            {
                values.Add(next.Message.Value);
            }
        }

        return values;
    }
}
