using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Client.Hosting;

/// <summary>Tells the health check whether a typed producer can write its types. Thread-safe.</summary>
/// <remarks>A release whose type the schema registry refuses would otherwise start and look healthy, and a rolling
/// deployment would replace all good instances with ones whose sends fail.</remarks>
/// <param name="prepare">Creates the producer's serializers, unless they exist or are being created.</param>
internal sealed class SchemaCheck(string topic, Func<Task> prepare, TimeProvider time)
{
    // Less than the default timeout of the health check, so that a registry which is down is reported as such.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private volatile Exception? _lastError;

    /// <summary>Begins to register the schemas, so that the first check has its result soon.</summary>
    public Task BeginAsync() => prepare().ContinueWith(
        ended => _lastError = ended.Exception?.InnerException, CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <returns>Null if the producer can write its types.</returns>
    public async Task<HealthCheckResult?> FindProblemAsync(HealthStatus failure, CancellationToken cancellation)
    {
        Task attempt = BeginAsync();
        await attempt.WaitAsync(Patience, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        string subject = $"the producer of topic '{topic}'";
        return _lastError switch
        {
            null when attempt.IsCompleted => null,
            null => new(failure, $"{subject} does not know yet whether the schema registry accepts its schema"),
            var error when Outages.Include(error) => HealthCheckResult.Degraded($"{subject} waits: {error.Message}"),
            var error => new(failure, $"{subject} cannot write its type: {error.Message}", error),
        };
    }
}
