using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Two single nodes, each with a schema registry.</summary>
public sealed class TwoClusters : IAsyncLifetime
{
    public KafkaTestCluster First { get; private set; } = null!;

    public KafkaTestCluster Second { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        First = await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        Second = await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        await First.CreateTopicAsync("of-first");
        await Second.CreateTopicAsync("of-second");
    }

    public async ValueTask DisposeAsync()
    {
        await First.DisposeAsync();
        await Second.DisposeAsync();
    }
}
