using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Security;

public sealed class SecureBalanceTests
{
    [Fact]
    public async Task AutomaticMode_WithTlsSaslAndAcls_EvensOut()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, Secure = true });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await BalanceTests.FillAsync(admin, cluster.CreateProducer(), [1, 2]);

        await BalanceTests.EnableAsync(admin);

        await Wait.UntilAsync(async () => await BalanceTests.CountsAsync(admin, 1) == "8 8 8");
    }
}
