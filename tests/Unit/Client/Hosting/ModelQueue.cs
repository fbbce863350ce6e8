using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>Runs the schedulers of queue workers on one partition of a model broker, in simulated time. The broker has
/// Kafka's defaults: five attempts, and a window of 2,000 offsets. A job is its offset.</summary>
internal sealed class ModelQueue
{
    private const int Attempts = 5;
    private const int Window = 2000;
    private const long StepMs = 500;
    private const long WaitCheckMs = 50;
    private const long CheckMs = 10_000;

    private readonly QueueWorkerOptions _options;
    private readonly Instance[] _instances;
    private readonly PriorityQueue<(Instance By, Job Job), long> _calls = new();
    private readonly SortedSet<int> _released = [];
    private readonly Dictionary<int, int> _deliveries = [];
    private readonly Random _turns = new(1);
    private int _start;
    private int _next;
    private int _passedMarkers;
    private int _lookAheads;
    private bool _hasAcknowledgements;

    public ModelQueue(int concurrency, int instances = 1, TimeSpan[]? delays = null)
    {
        _options = new()
        {
            ShareConsumer = new() { GroupId = "g" },
            Topics = ["t"],
            MaxConcurrency = concurrency,
            ConfiguredRetryDelays = delays,
        };
        _instances = [.. Enumerable.Range(0, instances).Select(index => new Instance(index, new(_options)))];
    }

    public enum Outcome
    {
        Success,
        Duplicate,
        Exception,
        Timeout,
        Crash,
    }

    /// <summary>The number of jobs in the partition.</summary>
    public int End { get; set; }

    /// <summary>Returns true for the offset of a transaction's marker, which the broker finishes by itself.</summary>
    public Func<int, bool> IsMarker { get; set; } = _ => false;

    public long NowMs { get; private set; }

    /// <summary>Returns the duration of a call for a job, in the instance with the second number.</summary>
    public Func<int, int, int> DurationMs { get; set; } = (_, _) => 5;

    /// <summary>Returns how the call for a job ends now, in the instance with the second number.</summary>
    public Func<int, int, Outcome> Call { get; set; } = (_, _) => Outcome.Success;

    public RecordErrorAction Action { get; set; } = RecordErrorAction.WaitOrRetryLater;

    public int Calls { get; private set; }

    public int Releases { get; private set; }

    /// <summary>The jobs that were handled ahead of their delivery. Another instance can handle each again.</summary>
    public int SuccessesAhead { get; private set; }

    public HashSet<int> Handled { get; } = [];

    public HashSet<int> GivenUp { get; } = [];

    public bool IsEmpty => _start == End;

    public bool IsDegraded => _instances.Any(instance => instance.Jobs.FindObstacle(Now) is not null);

    private TimeSpan Now => TimeSpan.FromMilliseconds(NowMs);

    public override string ToString() => $"{_instances.Length} instances with {_options.MaxConcurrency} slots";

    /// <returns>False if the condition has not come true in time.</returns>
    public bool Run(double seconds, Func<bool>? until = null)
    {
        for (long endMs = NowMs + (long)(seconds * 1000); until?.Invoke() != true;)
        {
            if (NowMs >= endMs)
            {
                return false;
            }

            int turn = _turns.Next(_instances.Length);
            for (int i = 0; i < _instances.Length; i++)
            {
                Advance(_instances[(turn + i) % _instances.Length]);
            }

            long stepMs = ((NowMs / StepMs) + 1) * StepMs;
            if (_calls.TryPeek(out _, out long callEndMs) && callEndMs < stepMs)
            {
                NowMs = Math.Max(NowMs, callEndMs);
                (Instance by, Job job) = _calls.Dequeue();
                EndCall(by, job);
            }
            else if ((NowMs = stepMs) % CheckMs == 0)
            {
                CheckProgress();
            }
        }

        return true;
    }

    /// <summary>Replaces an instance. The broker releases its jobs.</summary>
    public void Restart(int index)
    {
        Instance old = _instances[index];
        _instances[index] = new(index, new(_options));
        old.Held.ToList().ForEach(job => Release(old, job));
    }

    private void Advance(Instance instance)
    {
        // Ending the waits looks at each kept job. Doing that after each of thousands of calls would only cost time.
        if (NowMs >= instance.NextWaitCheckMs || _calls.Count == 0)
        {
            instance.NextWaitCheckMs = NowMs + WaitCheckMs;
            instance.Jobs.EndWaits(Now).ToList().ForEach(job => Release(instance, (int)job.Record.Offset));
        }

        for (int room = instance.Jobs.Limit - instance.Held.Count; room > 0; room--)
        {
            PassMarkers();
            int job = _released.Count > 0 ? _released.Min : _next;
            if (!_released.Remove(job) && (job == End || job >= _start + Window))
            {
                break;
            }

            _next = Math.Max(_next, job + 1);
            instance.Held.Add(job);
            int count = _deliveries[job] = _deliveries.GetValueOrDefault(job) + 1;
            if (instance.HandledAhead.Remove(job))
            {
                Finish(instance, job);
            }
            else
            {
                instance.Jobs.Add(new(new ConsumerRecord("t", 0, job, deliveryCount: count)));
            }
        }

        if (instance.Jobs.TakeLookAhead() is { } undelivered)
        {
            long offset = undelivered.Choose(_lookAheads++, _turns);
            if (!instance.HandledAhead.Contains((int)offset) && !IsMarker((int)offset))
            {
                instance.Jobs.Add(new(new ConsumerRecord("t", 0, offset, deliveryCount: 1)) { IsLookAhead = true });
            }
        }

        while (instance.Jobs.StartNext(Now) is { } job)
        {
            Assert.InRange(instance.Jobs.Running.Count, 1, _options.MaxConcurrency);
            _calls.Enqueue((instance, job), NowMs + DurationMs((int)job.Record.Offset, instance.Index));
            Calls++;
        }
    }

    private void PassMarkers()
    {
        while (_next < Math.Min(End, _start + Window) && IsMarker(_next))
        {
            (_next, _passedMarkers) = (_next + 1, _passedMarkers + 1);
            MoveStart();
        }
    }

    private void EndCall(Instance instance, Job job)
    {
        int offset = (int)job.Record.Offset;
        switch (_instances[instance.Index] == instance ? Call(offset, instance.Index) : (Outcome?)null)
        {
            case Outcome.Success when job.IsLookAhead:
                instance.Jobs.Succeed(job, Now);
                instance.HandledAhead.Add(offset);
                SuccessesAhead++;
                break;
            case (Outcome.Success or Outcome.Duplicate) and var success:
                job.IsDuplicate = success == Outcome.Duplicate;
                instance.Jobs.Succeed(job, Now);
                Finish(instance, offset);
                break;
            case Outcome.Crash:
                Restart(instance.Index);
                break;
            case { } failure:
                (job.Action, job.Error) = (Action, failure == Outcome.Timeout ? new TimeoutException() : null);
                job.HasErrorOfOutage = failure == Outcome.Timeout;
                instance.Jobs.Fail(job, Now);
                break;
        }
    }

    private void Finish(Instance instance, int job)
    {
        instance.Held.Remove(job);
        Assert.True(Handled.Add(job), $"job {job} was handled twice");
        MoveStart();
    }

    private void Release(Instance instance, int job)
    {
        instance.Held.Remove(job);
        Releases++;
        _ = _deliveries[job] < Attempts ? _released.Add(job) : GivenUp.Add(job);
        MoveStart();
    }

    private void MoveStart()
    {
        _hasAcknowledgements = true;
        while (Handled.Contains(_start) || GivenUp.Contains(_start) || (_start < _next && IsMarker(_start)))
        {
            _start++;
        }
    }

    private void CheckProgress()
    {
        int start = _hasAcknowledgements ? _start : -1;
        long finished = Handled.Count + GivenUp.Count + _passedMarkers - _start;
        ShareProgress progress = new(new("t", 0), start, End, finished);
        Array.ForEach(_instances, instance => instance.Jobs.Review([progress]));
    }

    private sealed class Instance(int index, JobScheduler jobs)
    {
        public int Index => index;

        public JobScheduler Jobs => jobs;

        public long NextWaitCheckMs { get; set; }

        public HashSet<int> Held { get; } = [];

        public HashSet<int> HandledAhead { get; } = [];
    }
}
