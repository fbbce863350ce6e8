using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

/// <summary>A group of confluent-kafka for Python (librdkafka).</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class PythonGroupTests(ThreeNodes cluster)
{
    [Fact]
    public Task Python_OneLeavesOneJoins_EverythingIsProcessed()
    {
        Require.All(Installed.Python);
        return new GroupScenario(GroupClient.Python).RunAsync(cluster, kills: false);
    }
}
