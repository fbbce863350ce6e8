using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class KcatGroupTests(ThreeNodes cluster)
{
    [Fact]
    public Task Kcat_OneIsKilledOneJoins_EverythingIsProcessed()
    {
        Require.All(Installed.Kcat);
        return new GroupScenario(GroupClient.Kcat).RunAsync(cluster, kills: true);
    }
}
