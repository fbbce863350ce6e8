using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Names each call that outlasts a limit, in the log and in the health check. Thread-safe.</summary>
/// <remarks>Kafka removes a member whose handler hangs, as in a deadlock, because it stops polling. A worker polls on
/// behalf of its handlers, so nothing else would notice. The call is not cancelled: long work is allowed.</remarks>
internal sealed class CallWatch : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly Stack<Entry> _free = [];
    private readonly TimeSpan _limit;
    private readonly TimeProvider _time;
    private readonly ServiceState _state;
    private readonly ITimer _timer;

    public CallWatch(TimeSpan limit, TimeProvider time, ServiceState state)
    {
        (_limit, _time, _state) = (limit, time, state);
        _timer = time.CreateTimer(_ => Report(), null, Period, Period);
    }

    /// <summary>Watches a call until the result is disposed.</summary>
    public Entry Begin(ConsumerRecord first)
    {
        long now = _time.GetTimestamp();
        lock (_lock)
        {
            if (!_free.TryPop(out Entry? entry))
            {
                entry = new(this);
                _entries.Add(entry);
            }

            (entry.Record, entry.StartedAt) = (first, now);
            return entry;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void End(Entry entry)
    {
        lock (_lock)
        {
            if (entry.IsReported)
            {
                _state.EndWait(entry);
            }

            (entry.Record, entry.IsReported) = (null, false);
            _free.Push(entry);
        }
    }

    private void Report()
    {
        lock (_lock)
        {
            foreach (Entry entry in _entries)
            {
                if (entry.Record is not { } record || entry.Elapsed <= _limit)
                {
                    continue;
                }

                long seconds = (long)entry.Elapsed.TotalSeconds;
                if (!entry.IsReported)
                {
                    entry.IsReported = true;
                    ServiceLogMessages.CallOverlong(_state.Logger, record.TopicPartition, record.Offset, seconds);
                }

                _state.BeginWait(
                    entry,
                    $"the call for {record.TopicPartition} offset {record.Offset} has run for {seconds} s, which is "
                    + "longer than MaxPollInterval");
            }
        }
    }

    /// <summary>A running call. The object is used again for a later call.</summary>
    public sealed class Entry(CallWatch watch) : IDisposable
    {
        public ConsumerRecord? Record { get; set; }

        public long StartedAt { get; set; }

        public bool IsReported { get; set; }

        public TimeSpan Elapsed => watch._time.GetElapsedTime(StartedAt);

        public void Dispose() => watch.End(this);
    }
}
