using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>A mirror of a topic that is known to be incomplete. Only real connections reuse their buffers.</summary>
public sealed class InheritedLackTests
{
    [Fact]
    public async Task Promote_SourceIsAnUnfinishedRestore_IsRefused()
    {
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster target = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin there = source.CreateAdmin();
        using MirrorTool tool = new(target);
        CreateTopicsRequest creation = new()
        {
            Topics = [new() { Name = "half", NumPartitions = 1, ReplicationFactor = 1 }],
        };
        await there.Users.Calls.AnyAsync<WriteTxnMarkersResponse, bool>(
            RestoreRequests.Begin("killed", creation), _ => Outcome.Of(true), default);

        await tool.DoAsync($"create old --source {source.BootstrapServers}");

        await tool.ShowsAsync("old", "half", "mirroring", "unfinished restore");
        await tool.RefusesAsync("promote old --timeout-ms 60000", "lost: topic half", "unfinished restore");
    }
}
