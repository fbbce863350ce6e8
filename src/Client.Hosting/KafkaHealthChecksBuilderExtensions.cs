using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.Hosting;

/// <summary>Adds <see cref="KafkaHealthCheck"/> to a host's health checks.</summary>
public static class KafkaHealthChecksBuilderExtensions
{
    /// <summary>Adds a check that queries the cluster with the admin client registered by
    /// <c>AddKafkaAdmin</c>. A consumer service or a producer that waits makes the status degraded. The check
    /// registers the schemas of the typed producers, and fails if the registry refuses one.</summary>
    /// <param name="leastBrokers">The minimum number of brokers. With fewer, the status is degraded.</param>
    /// <param name="key">The service key of the admin client; null for the one without a key.</param>
    /// <param name="timeout">The time after which the cluster is reported as unhealthy. Default: 5 s.</param>
    public static IHealthChecksBuilder AddKafka(
        this IHealthChecksBuilder builder, int leastBrokers = 1, object? key = null, string name = "kafka",
        TimeSpan? timeout = null)
    {
        HostStart.Add(builder.Services, provider => _ = LearnBrokersAsync(provider, key));
        HostStart.Add(
            builder.Services, provider => _ = Task.WhenAll(SchemasOf(provider).Select(it => it.BeginAsync())));
        return builder.Add(new HealthCheckRegistration(
            name,
            provider => new KafkaHealthCheck(
                key is null
                    ? provider.GetRequiredService<KafkaAdmin>()
                    : provider.GetRequiredKeyedService<KafkaAdmin>(key),
                leastBrokers)
            {
                Services = [.. provider.GetServices<IHostedService>().OfType<IConsumerService>()],
                Sources = [.. provider.GetServices<IHostedService>().OfType<IHealthSource>()],
                Schemas = [.. SchemasOf(provider)],
                Producer = provider.GetKeyedService<KafkaProducer>(key),
            },
            HealthStatus.Unhealthy, tags: null, timeout ?? TimeSpan.FromSeconds(5)));
    }

    /// <summary>Adds a check for a liveness probe. It fails only if a consumer service has stopped, and never because
    /// the cluster or another dependency is down, which a restart would not fix.</summary>
    public static IHealthChecksBuilder AddKafkaLiveness(
        this IHealthChecksBuilder builder, string name = "kafka-live") => builder.Add(new HealthCheckRegistration(
            name, provider => new LivenessCheck(provider.GetServices<IHostedService>().OfType<IConsumerService>()),
            HealthStatus.Unhealthy, tags: null));

    private static IEnumerable<SchemaCheck> SchemasOf(IServiceProvider provider) => provider.GetServices<SchemaCheck>();

    // Connects the admin client at the host's start. If the only bootstrap server becomes unresponsive before the first
    // health check, the client must already know the other brokers.
    private static async Task LearnBrokersAsync(IServiceProvider provider, object? key)
    {
        try
        {
            await provider.GetRequiredKeyedService<KafkaAdmin>(key).Cluster.DescribeAsync();
        }
        catch (Exception)
        {
            // The check makes the same call, and reports its error.
        }
    }
}
