using KRaftSharp.Log;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The timer for flush.ms of one log. Belongs to the partition's strand.</summary>
/// <remarks>Kafka checks flush.ms only if a second setting starts a periodic task. Here the first record that
/// flush.messages leaves unflushed sets a timer, so an idle log costs nothing.</remarks>
/// <param name="passed">Called when records have become overdue.</param>
internal sealed class FlushDeadline(PartitionLog log, TimeProvider time, Strand strand, Action passed)
{
    private ITimer? _timer;
    private long _overdueEnd;

    // A timer cannot run for more than some weeks. The operating system has written the records long before.
    public static bool AppliesTo(PartitionLog log) => log.Options.FlushMs <= int.MaxValue;

    /// <summary>Sets the timer if there are new records, and returns true if earlier ones are overdue.</summary>
    public bool Check()
    {
        _overdueEnd = Math.Min(_overdueEnd, log.LogEndOffset); // after a truncation
        if (_timer is null && Math.Max(log.RecoveryPoint, _overdueEnd) < log.LogEndOffset)
        {
            _timer = time.CreateTimer(
                _ => strand.Post(OnTimer), null, TimeSpan.FromMilliseconds(log.Options.FlushMs),
                Timeout.InfiniteTimeSpan);
        }

        return log.RecoveryPoint < _overdueEnd;
    }

    public void Stop()
    {
        _timer?.Dispose();
        _timer = null;
    }

    private void OnTimer()
    {
        Stop();
        _overdueEnd = log.LogEndOffset;
        passed();
    }
}
