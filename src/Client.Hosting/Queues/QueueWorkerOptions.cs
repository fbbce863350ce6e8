using System.Threading.RateLimiting;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Client.Hosting;

/// <summary>The options of a queue worker. The lock duration, the number of deliveries and the dead letter topic are
/// configs of the share group on the broker.</summary>
public sealed class QueueWorkerOptions
{
    private static readonly TimeSpan DefaultRetryFor = TimeSpan.FromHours(6);

    // The retries of a crashed instance wait for the end of its session, and a suspect crashes several times. A test's
    // clock can advance faster than a heartbeat travels, so the reader keeps the usual session with such a clock.
    private static readonly TimeSpan RetrySession = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan[] DefaultDelaysInPlace =
        [TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(30)];

    private readonly TimeSpan[]? _delays;

    /// <summary>The options of the worker's consumer. The worker chooses the modes of acquisition and acknowledgement
    /// itself.</summary>
    public required ShareConsumerOptions ShareConsumer { get; init; }

    /// <summary>The topics to consume.</summary>
    public required IReadOnlyList<string> Topics { get; init; }

    /// <summary>The number of handlers that run in parallel. Default: 1.</summary>
    public int MaxConcurrency { get; init; } = 1;

    /// <summary>The delay before each retry. Retry N uses the topic <c>TOPIC.GROUP.retry-N</c>, and the last delay
    /// repeats; see also <see cref="OutageGracePeriod"/>. Jobs that fail together are spread over up to twice their
    /// delay. Default: null, for 5 s, 1 minute and 10 minutes.</summary>
    public IEnumerable<TimeSpan>? RetryDelays { get => _delays; init => _delays = value?.ToArray(); }

    /// <summary>The time after a job's first failure from which a further failure makes it a dead letter. Default:
    /// null, for six hours, or the sum of <see cref="RetryDelays"/> if that is longer.</summary>
    public TimeSpan? RetryFor { get; init; }

    /// <summary>The time after which the token of a call is cancelled, and the call counts as failed with a
    /// <see cref="TimeoutException"/>. Default: null, for no limit.</summary>
    public TimeSpan? HandlerTimeout { get; init; }

    /// <summary>A limiter from which each call takes one permit. The worker waits for the permit, and does not dispose
    /// the limiter. Default: null, for no limit.</summary>
    public RateLimiter? RateLimiter { get; init; }

    /// <summary>The time that acquired jobs get at a stop before they are cancelled. It ends early enough for the
    /// host's <c>ShutdownTimeout</c>. Default: 10 s.</summary>
    public TimeSpan DrainTimeout { get; init; } = WorkerRules.DrainTimeout;

    /// <summary>The shortest delay between the retries of a job that has had as many attempts as its group allows
    /// deliveries. It is at least a second. If the last of the <see cref="RetryDelays"/> is shorter, the worker uses
    /// one more retry topic for this delay. Default: 30 s.</summary>
    public TimeSpan OutageGracePeriod { get; init; } = WorkerRules.OutageGracePeriod;

    internal TimeSpan RetryTime => RetryFor ?? new(Math.Max(DefaultRetryFor.Ticks, Delays.Sum(it => it.Ticks)));

    /// <summary>The time between the worker's checks of its group and its topics.</summary>
    internal TimeSpan CheckPeriod => TimeSpan.FromSeconds(Math.Clamp(OutageGracePeriod.TotalSeconds / 3, 1, 10));

    // The property itself has no default, because .NET's configuration binder would append to it.
    internal IReadOnlyList<TimeSpan> Delays => _delays ?? WorkerRules.RetryDelays;

    private IReadOnlyList<TimeSpan> OwnDelays => Delays.Count > 0 ? Delays : [TimeSpan.Zero];

    // A short last delay would call a dead server all the time, so a further topic with a longer one follows it.
    private IReadOnlyList<TimeSpan> AllDelays => OwnDelays[^1] < OutageDelay ? [.. OwnDelays, OutageDelay] : OwnDelays;

    private TimeSpan OutageDelay => TimeSpan.FromSeconds(Math.Max(OutageGracePeriod.TotalSeconds, 1));

    /// <summary>Returns the number of the retry topic in which a job waits after a failed attempt.</summary>
    /// <param name="hasAttempts">True if the job has had fewer attempts than its group allows deliveries.</param>
    internal int RetryTopicAfter(int attempt, bool hasAttempts) =>
        Math.Min(attempt, (hasAttempts ? OwnDelays : AllDelays).Count);

    /// <summary>Returns the delay of the retry after a failed attempt, up to a day.</summary>
    internal TimeSpan DelayAfter(int attempt) =>
        new(Math.Min(AllDelays[RetryTopicAfter(attempt, hasAttempts: false) - 1].Ticks, TimeSpan.TicksPerDay));

    /// <summary>Returns the delay after a failed attempt of a job that is too large for the retry topics. The
    /// defaults are shorter, because the job holds back its partition meanwhile.</summary>
    internal TimeSpan DelayInPlace(int attempt)
    {
        var delays = RetryDelays is null ? DefaultDelaysInPlace : OwnDelays;
        return delays[Math.Min(attempt, delays.Count) - 1];
    }

    /// <summary>Returns the retry topics of some source topics, with the options of their reader.</summary>
    /// <param name="time">The clock of the host, if the options are for a reader.</param>
    internal RetryTopics RetryTopicsOf(
        ClientOptions client, IReadOnlyList<string> sources, string? deadLetterTopic = null,
        TimeProvider? time = null) => new(
        new()
        {
            Consumer = ConsumerOptions.FromClient(client) with
            {
                GroupId = RetryNames.RetryGroup(ShareConsumer.GroupId),
                Assignors = [new PerTopicAssignor(poolsSmallTopics: true)],
                SessionTimeout = time == TimeProvider.System ? RetrySession : new ConsumerOptions().SessionTimeout,
                AutoCommitInterval = TimeSpan.FromSeconds(1), // the pause after a failed commit
                MetadataMaxAge = CheckPeriod, // copies go to added partitions as soon as a producer knows them
                Rack = ShareConsumer.Rack,
            },
            Topics = sources,
            RetryDelays = AllDelays,
            DeadLetterTopic = deadLetterTopic,
            MaxConcurrency = MaxConcurrency,
            DrainTimeout = DrainTimeout,
        },
        ShareConsumer.GroupId);

    /// <summary>Returns the first rule that the options break, or null.</summary>
    internal string? FindError() => this switch
    {
        { ShareConsumer: null or { GroupId: null or "" } } => "ShareConsumer.GroupId must be set",
        { RetryFor.Ticks: < 0 } => "RetryFor must not be negative",
        _ => WorkerRules.FindError(Topics, MaxConcurrency, Delays.Append(DrainTimeout), OutageGracePeriod)
            ?? WorkerRules.FindError(HandlerTimeout),
    };
}
