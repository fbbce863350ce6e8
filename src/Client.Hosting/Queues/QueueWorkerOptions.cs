using System.ComponentModel;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Client.Hosting;

/// <summary>The options of a queue worker. The lock duration, the number of attempts and the dead letter topic are
/// configs of the share group on the broker.</summary>
public sealed class QueueWorkerOptions
{
    private static readonly IReadOnlyList<TimeSpan> DefaultDelays =
        [TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(30)];

    /// <summary>The options of the worker's consumer. The worker chooses the modes of acquisition and acknowledgement
    /// itself.</summary>
    public required ShareConsumerOptions ShareConsumer { get; init; }

    /// <summary>The topics to consume.</summary>
    public required IReadOnlyList<string> Topics { get; init; }

    /// <summary>The number of handlers that run in parallel. Default: 1.</summary>
    public int MaxConcurrency { get; init; } = 1;

    /// <summary>The time that a failed job waits before each further attempt. The last delay repeats if the group
    /// allows more attempts. Default: 2 s, 8 s, 20 s, 30 s.</summary>
    /// <remarks>The broker delivers only about 2,000 offsets beyond a job that waits. After a job has been given up,
    /// the default delays therefore end early if they stop a partition. Delays that you set never do.</remarks>
    [ConfigurationKeyName(nameof(RetryDelays) + "InCode")]
    public IReadOnlyList<TimeSpan> RetryDelays
    {
        get => ConfiguredRetryDelays ?? field ?? DefaultDelays;
        init;
    }

    /// <summary>Takes <see cref="RetryDelays"/> from .NET's configuration binder, which would append them to a list
    /// that has a default.</summary>
    [ConfigurationKeyName(nameof(RetryDelays))]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan[]? ConfiguredRetryDelays { get; init; }

    /// <summary>The time that acquired jobs get at a stop before they are cancelled. It ends early enough for the
    /// host's <c>ShutdownTimeout</c>. Default: 10 s.</summary>
    public TimeSpan DrainTimeout { get; init; } = WorkerRules.DrainTimeout;

    /// <summary>The longest pause between the tries of a worker whose jobs all fail. No pause is shorter than a
    /// second. Default: 30 s.</summary>
    public TimeSpan OutageGracePeriod { get; init; } = WorkerRules.OutageGracePeriod;

    internal bool HasDefaultDelays => ReferenceEquals(RetryDelays, DefaultDelays);

    /// <summary>Returns the first rule that the options break, or null.</summary>
    internal string? FindError() => ShareConsumer is null or { GroupId: null or "" }
        ? "ShareConsumer.GroupId must be set"
        : WorkerRules.FindError(Topics, MaxConcurrency, RetryDelays.Append(DrainTimeout), OutageGracePeriod);
}
