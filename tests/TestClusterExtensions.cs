using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests;

internal static class TestClusterExtensions
{
    /// <summary>Creates a topic as an application would: with a new client, to which the injected faults apply.
    /// </summary>
    public static async Task CreateTopicAsync(
        this KafkaTestCluster cluster, string name, int partitions = 1,
        IReadOnlyDictionary<string, string>? configs = null)
    {
        await using KafkaAdmin admin =
            cluster.CreateAdmin(new AdminOptions { ClientId = cluster.PlainClientId });
        await cluster.AddTopicThroughAsync(admin, name, partitions, configs);
    }
}
