using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

/// <summary>Groups of Kafka's Java client, of both protocols, and of both at once.</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class JavaGroupTests(ThreeNodes cluster)
{
    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public Task Java_OneLeavesOneJoins_EverythingIsProcessed(string protocol)
    {
        Require.All(Installed.Java);
        return new GroupScenario(GroupClient.Java, protocol).RunAsync(cluster, kills: false);
    }

    [Theory]
    [InlineData("classic", "consumer")]
    [InlineData("consumer", "classic")]
    public Task Java_WhoJoinsSpeaksTheOtherProtocol_EverythingIsProcessed(string first, string last)
    {
        Require.All(Installed.Java);
        return new GroupScenario(GroupClient.Java, first) { LaterProtocol = last }.RunAsync(cluster, kills: false);
    }
}
