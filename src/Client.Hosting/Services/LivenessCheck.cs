using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Client.Hosting;

/// <summary>The health check that fails only for what a restart can fix: a consumer service that has stopped.</summary>
internal sealed class LivenessCheck(IEnumerable<IConsumerService> services) : IHealthCheck
{
    /// <summary>Returns null unless an error has stopped the service.</summary>
    public static string? FindStop(IConsumerService service) =>
        service.State.Failure is { } error ? $"{service.Handler.Name} has stopped: {error.Message}" : null;

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        string[] stops = [.. services.Select(FindStop).OfType<string>()];
        return Task.FromResult(stops.Length == 0
            ? HealthCheckResult.Healthy("no consumer service has stopped")
            : new(context.Registration.FailureStatus, string.Join("; ", stops)));
    }
}
