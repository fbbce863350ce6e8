using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Client.Hosting;

/// <summary>Lets running calls ask the poll loop for a commit now, and wait for it. Thread-safe.</summary>
/// <remarks>Only the poll loop may use the consumer, and by itself it commits at an interval. But the crash count of a
/// record must be stored before its call begins. All requests that arrive during one commit share the next one.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and abandoned calls still use it.")]
internal sealed class PromptCommits(TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly HashSet<TopicPartition> _requested = [];

    // The requests for which a commit has begun. They stay until a commit succeeds.
    private readonly List<TaskCompletionSource> _inFlight = [];
    private TaskCompletionSource _next = NewCompletion();
    private CancellationTokenSource _arrival = new();
    private long? _waitingSince;

    /// <summary>Cancelled while a request waits for a commit to begin.</summary>
    public CancellationToken Requested
    {
        get
        {
            lock (_lock)
            {
                return _arrival.Token;
            }
        }
    }

    /// <summary>The time for which a call should still wait for its commit. It is zero while commits take long or fail,
    /// as during a rebalance, so that the calls then go on at full speed.</summary>
    public TimeSpan PatienceLeft
    {
        get
        {
            lock (_lock)
            {
                TimeSpan waited = _waitingSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
                return waited < Patience ? Patience - waited : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Returns a task that completes when a commit with the partition's present state has succeeded.</summary>
    public Task Request(TopicPartition partition)
    {
        lock (_lock)
        {
            _requested.Add(partition);
            _waitingSince ??= time.GetTimestamp();
            _ = _arrival.CancelAsync();
            return _next.Task;
        }
    }

    /// <summary>Returns the partitions of the waiting requests. The poll loop calls it before it reads the state that
    /// it commits.</summary>
    public TopicPartition[] Begin()
    {
        lock (_lock)
        {
            if (_requested.Count == 0)
            {
                return [];
            }

            TopicPartition[] partitions = [.. _requested];
            _requested.Clear();
            _inFlight.Add(_next);
            _next = NewCompletion();
            _arrival = new();
            return partitions;
        }
    }

    /// <summary>Completes the requests for which a commit has begun. After a failed commit, the poll loop must commit
    /// all its partitions before it calls this.</summary>
    public void OnCommitted()
    {
        lock (_lock)
        {
            _inFlight.ForEach(request => request.SetResult());
            _inFlight.Clear();
            _waitingSince = _requested.Count == 0 ? null : time.GetTimestamp();
        }
    }

    private static TaskCompletionSource NewCompletion() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
