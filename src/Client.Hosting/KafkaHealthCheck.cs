using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Client.Hosting;

/// <summary>A health check that verifies that the cluster responds and has enough brokers.</summary>
/// <remarks>Registered by <c>AddKafka</c>, it also names each consumer service that waits or has stopped, and each
/// typed producer whose schema the registry refuses. It suits a readiness probe.</remarks>
/// <param name="admin">The client that queries the cluster.</param>
/// <param name="leastBrokers">The minimum number of brokers. With fewer, the status is degraded.</param>
internal sealed class KafkaHealthCheck(KafkaAdmin admin, int leastBrokers = 1) : IHealthCheck
{
    internal IReadOnlyList<IConsumerService> Services { get; init; } = [];

    internal IReadOnlyList<IHealthSource> Sources { get; init; } = [];

    internal IReadOnlyList<SchemaCheck> Schemas { get; init; } = [];

    internal KafkaProducer? Producer { get; init; }

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        Task<HealthCheckResult?[]> schemas = Task.WhenAll(
            Schemas.Select(schema => schema.FindProblemAsync(context.Registration.FailureStatus, cancellationToken)));
        HealthCheckResult cluster;
        try
        {
            cluster = await CheckClusterAsync(context, cancellationToken);
        }
        catch (OperationCanceledException error) when (FindProblems(context).Any())
        {
            // The check's timeout is caught here, because the host would report only that timeout, and not why the
            // services wait or have stopped.
            cluster = new(context.Registration.FailureStatus, "the cluster does not respond in time", error);
        }

        HealthCheckResult[] all = [.. FindProblems(context), .. (await schemas).OfType<HealthCheckResult>(), cluster];
        return new(all.Min(it => it.Status), string.Join("; ", all.Select(it => it.Description)), cluster.Exception);
    }

    // A service that waits makes the status degraded and not unhealthy, because restarting the application would not
    // end the wait.
    private IEnumerable<HealthCheckResult> FindProblems(HealthCheckContext context)
    {
        foreach (IConsumerService service in Services)
        {
            if (LivenessCheck.FindStop(service) is { } stop)
            {
                yield return new(context.Registration.FailureStatus, stop);
            }
            else if (service.State.WaitReason is { } reason)
            {
                yield return HealthCheckResult.Degraded($"{service.Handler.Name} waits: {reason}");
            }
        }

        foreach (string problem in Sources.SelectMany(source => source.Problems))
        {
            yield return HealthCheckResult.Degraded(problem);
        }

        if (Producer?.WaitReason is { } cause)
        {
            yield return HealthCheckResult.Degraded($"the producer waits: {cause}");
        }
    }

    private async Task<HealthCheckResult> CheckClusterAsync(
        HealthCheckContext context, CancellationToken cancellationToken)
    {
        try
        {
            ClusterDescription cluster = await admin.Cluster.DescribeAsync(cancellation: cancellationToken);
            string found = $"cluster {cluster.ClusterId} has {cluster.Brokers.Count} brokers";
            return cluster.Brokers.Count >= leastBrokers
                ? HealthCheckResult.Healthy(found)
                : HealthCheckResult.Degraded($"{found}, {leastBrokers} are expected");
        }
        catch (KafkaException error)
        {
            return new HealthCheckResult(
                context.Registration.FailureStatus, "the cluster does not respond: " + error.Message, error);
        }
    }
}
