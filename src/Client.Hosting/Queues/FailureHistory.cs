using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Decides from a queue worker's earlier results whether a failed call is a sign of an outage. Not
/// thread-safe.</summary>
/// <remarks>Suppose that jobs 7 and 9 are bad, and all others are done. Their further attempts fail in a row, just as
/// in an outage, and no success will come to show the difference. The worker must remember that jobs succeeded while
/// these two failed. So a failure is a sign of an outage unless the job has already failed in this instance, or later
/// jobs have overtaken it here.
/// <para>A server with a quota also lets some jobs pass while others fail. That shows when a job succeeds which an
/// outage has held back, and this class then forgets all that it has concluded.</para></remarks>
internal sealed class FailureHistory(int concurrency)
{
    private const int MaxRemembered = 10_000;

    // A restart of another instance can hand over hundreds of good jobs in the middle of an outage, and they can look
    // overtaken. So to take such a job for a bad one costs credit, which three successes or one bad job earn.
    private const int CreditOfJob = 3;
    private const int MaxCredit = 10_000;

    // The records that have failed here, oldest first.
    private readonly OrderedDictionary<(Uuid, TopicPartition, long), bool> _failed = [];

    // The highest offsets that have succeeded at their first call, without and with those of a look-ahead.
    private readonly Dictionary<(Uuid, TopicPartition), (long Delivered, long Any)> _furthest = [];
    private int _credit;

    public bool HasFailed(Job job) => _failed.Count > 0 && _failed.ContainsKey(job.Place);

    /// <summary>Returns the number of offsets by which the furthest delivered success is ahead of a job.</summary>
    public long LeadOver(Job job) => FurthestOf(job).Delivered - job.Record.Offset;

    public void AddSuccess(Job job)
    {
        if (job.IsKept)
        {
            _failed.Clear();
            _credit = 0;
        }
        else if (job is { Attempt: 1, Calls: 1, Record: var record })
        {
            (long delivered, long any) = FurthestOf(job);
            _furthest[(record.TopicId, record.TopicPartition)] =
                (job.IsLookAhead ? delivered : Math.Max(delivered, record.Offset), Math.Max(any, record.Offset));
            _credit = Math.Min(_credit + 1, MaxCredit);
        }
    }

    /// <returns>True if the failure is a sign of an outage.</returns>
    public bool AddFailure(Job job)
    {
        if (!_failed.TryAdd(job.Place, true))
        {
            return false;
        }

        if (_failed.Count > MaxRemembered)
        {
            _failed.RemoveAt(0);
        }

        // When an outage begins, a few of the jobs that ran beside a new one can still succeed.
        bool isOvertaken = _credit >= CreditOfJob && (job.Attempt == 1
            ? LeadOver(job) > concurrency + CircuitBreaker.OpeningStreak
            : FurthestOf(job).Any > job.Record.Offset);
        _credit -= isOvertaken ? CreditOfJob : 0;
        return !isOvertaken;
    }

    /// <summary>Notes that a job has gone back to the broker as a bad one.</summary>
    public void AddRelease() => _credit = Math.Min(_credit + CreditOfJob, MaxCredit);

    public void Forget(Job job) => _failed.Remove(job.Place);

    private (long Delivered, long Any) FurthestOf(Job job) =>
        _furthest.GetValueOrDefault((job.Record.TopicId, job.Record.TopicPartition));
}
