using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class SilentBrokerHealthTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Check_FirstBootstrapServerFallsSilent_AsksAnother(int addresses)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        await using KafkaAdmin admin = KafkaAdmin.Create(new()
        {
            BootstrapServers = string.Join(',', cluster.BootstrapServers.Split(',')[..addresses]),
            RequestTimeout = TimeSpan.FromHours(1),
            ApiTimeout = TimeSpan.FromHours(1),
        });
        KafkaHealthCheck check = new(admin);
        HealthCheckContext context = new() { Registration = new("kafka", check, null, null) };
        await check.CheckHealthAsync(context);

        cluster.Nodes[0].Pause();

        Assert.Equal(HealthStatus.Healthy, (await check.CheckHealthAsync(context).WaitAsync(Wait.Timeout)).Status);
        cluster.Nodes[0].Resume();
    }
}
