using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class KafkaJsGroupTests(ThreeNodes cluster)
{
    [Fact]
    public Task KafkaJs_OneIsKilledOneJoins_EverythingIsProcessed()
    {
        Require.All(Installed.KafkaJs);
        return new GroupScenario(GroupClient.KafkaJs).RunAsync(cluster, kills: true);
    }
}
