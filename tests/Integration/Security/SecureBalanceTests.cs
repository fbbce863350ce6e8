using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Security;

public sealed class SecureBalanceTests
{
    [Fact]
    public async Task AutomaticMode_WithTlsSaslAndAcls_NeedsAlterAndEvensOut()
    {
        Require.Keys();
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, Secure = true });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await BalanceTests.FillAsync(admin, cluster.CreateProducer(), [1, 2]);

        await using KafkaAdmin tuner =
            cluster.CreateAdmin(new() { Sasl = await cluster.Security.CreateUserAsync("tuner") });
        await cluster.Security.CreateAclsAsync(
            new AclBinding(AclResourceType.Cluster, AclBinding.ClusterName, "User:tuner", AclOperation.AlterConfigs));
        foreach (string key in (string[])[BalanceConfigs.Enable, BalanceConfigs.PendingCordon(1)])
        {
            KafkaException error = await Assert.ThrowsAnyAsync<KafkaException>(
                () => tuner.Configs.AlterAsync(ConfigResource.AllBrokers, [ConfigChange.Set(key, "true")]));
            Assert.Contains("also need ALTER on the cluster", error.Message);
        }

        await BalanceTests.EnableAsync(admin);

        await Wait.UntilAsync(async () => await BalanceTests.CountsAsync(admin, 1) == "8 8 8");
    }
}
