using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Metadata;

/// <summary>Ends a caller's wait at its deadline or by its token, also while a request has no response.</summary>
internal static class CallLimits
{
    /// <summary>The time that an attempt gets beyond its limit, so that a broker that works can still report the
    /// result, or its own timeout.</summary>
    public const int GraceMs = 500;

    /// <summary>Waits for a step, which continues in the background if the wait ends first.</summary>
    /// <param name="address">The broker that the step waits for, or null if it can be any.</param>
    /// <exception cref="KafkaException">The deadline has passed.</exception>
    public static async Task WithinAsync(
        this ClusterClient cluster, Task step, long deadlineMs, BrokerAddress? address,
        CancellationToken cancellation = default)
    {
        try
        {
            long waitMs = Math.Clamp(deadlineMs - cluster.Runtime.NowMs, 0, int.MaxValue) + GraceMs;
            await step.WaitAsync(TimeSpan.FromMilliseconds(waitMs), cluster.Runtime.Time, cancellation).NoContext();
        }
        catch (TimeoutException)
        {
            IEnumerable<string> silent = address is { } known
                ? [$"{known}"]
                : cluster.BusyChannels().Select(channel => $"{channel.Address}").Distinct();
            string cause = cluster.Options.Sasl?.TokenError?.Invoke() is { } error ? $"; {error}" : "";
            throw new KafkaException(
                ErrorCode.RequestTimedOut,
                $"{string.Join(" and ", silent.DefaultIfEmpty("the cluster"))} did not respond in time{cause}");
        }
    }

    public static async Task<T> WithinAsync<T>(
        this ClusterClient cluster, Task<T> step, long deadlineMs, BrokerAddress? address,
        CancellationToken cancellation = default)
    {
        await cluster.WithinAsync((Task)step, deadlineMs, address, cancellation).NoContext();
        return await step.NoContext();
    }
}
