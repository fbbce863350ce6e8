namespace KRaftSharp.Client.Hosting;

/// <summary>Counts the different jobs that fail without a success in between, and paces the worker during such a
/// streak. Not thread-safe.</summary>
/// <remarks>If a mail server is down, each job fails, and a worker at full speed would use up the attempts of its whole
/// queue. But 300 bad jobs in a row look the same, and only a job behind them can show the difference. So the open
/// breaker admits new jobs in rounds, which double in size while the pauses between them grow.</remarks>
/// <param name="maxPause">The longest pause between two rounds. No pause is shorter than a second.</param>
internal sealed class CircuitBreaker(TimeSpan maxPause)
{
    /// <summary>The streak that opens the breaker. Shorter ones are common in a queue with many bad jobs.</summary>
    public const int OpeningStreak = 10;

    // The number of new jobs within which a second success must follow the first one.
    private const int TriesForSecondSuccess = 4;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _maxPause = maxPause > FirstPause ? maxPause : FirstPause;
    private int _streak;
    private long _lastCallBefore;
    private TimeSpan? _suspectedAt;
    private TimeSpan _pause;
    private TimeSpan _roundAt;
    private int _triesForSecond;

    // The size of the next round. Each success lowers it by one, so a run of bad jobs that is longer than the broker's
    // window needs the small rounds only once.
    private int _admitted;

    public bool HasStreak => _streak > 0;

    /// <summary>True if the streak can be an outage: it has two jobs, or an exception that is typical of one.</summary>
    public bool SuspectsOutage => _suspectedAt is not null;

    public bool IsOpen => _streak >= OpeningStreak;

    /// <summary>The number of new jobs that the open breaker still admits in this round.</summary>
    public int Allowance { get; private set; }

    public int Rounds { get; private set; }

    /// <summary>True if the suspicion has lasted for the first pause.</summary>
    public bool IsOutage(TimeSpan now) => now - _suspectedAt >= FirstPause;

    /// <summary>Adds a job to the streak.</summary>
    /// <param name="isTypicalOfOutage">True if the job's exception alone is reason to suspect an outage.</param>
    /// <param name="lastCall">The number of the latest call that has started.</param>
    public void Count(bool isTypicalOfOutage, long lastCall, TimeSpan now)
    {
        CountFailedTry();
        _lastCallBefore = _streak++ == 0 ? lastCall : _lastCallBefore;
        if (_streak == OpeningStreak || (!SuspectsOutage && (_streak > 1 || isTypicalOfOutage)))
        {
            _suspectedAt ??= now;
            (_pause, Allowance) = (FirstPause, 0);
        }
    }

    /// <summary>Begins the pause again, so that a round with slow failures ends before the next one begins.</summary>
    public void Postpone(TimeSpan now) => _roundAt = now + _pause;

    /// <summary>Ends the streak after a success, unless that call can have done its work before the outage.</summary>
    /// <param name="needsSecond">True if it ends only when another of the next few new jobs succeeds too. After the
    /// first success, the next round begins at once.</param>
    public bool TryClose(long call, bool needsSecond, TimeSpan now)
    {
        _admitted = Math.Max(0, _admitted - 1);
        if (!HasStreak || call <= _lastCallBefore)
        {
            return false;
        }

        if (needsSecond && _triesForSecond == 0)
        {
            (_triesForSecond, _roundAt) = (TriesForSecondSuccess, now);
            return false;
        }

        (_streak, _suspectedAt, _triesForSecond) = (0, null, 0);
        return true;
    }

    /// <summary>Notes that a new job has failed while a success waits for a second one.</summary>
    public void CountFailedTry() => _triesForSecond = Math.Max(0, _triesForSecond - 1);

    public void Admit()
    {
        if (IsOpen && Allowance > 0)
        {
            (Allowance, _admitted) = (Allowance - 1, _admitted + 1);
        }
    }

    /// <summary>Begins a round if one is due.</summary>
    /// <returns>The number of failed jobs to call again: one, or several if the queue has no new jobs to try.</returns>
    public int BeginRound(TimeSpan now)
    {
        if (!SuspectsOutage || now < _roundAt)
        {
            return 0;
        }

        int repetitions = IsOpen && Allowance == 0 ? 1 : OpeningStreak;
        (Allowance, Rounds) = (Math.Max(_admitted, 1), Rounds + 1);
        _pause = 2 * _pause < _maxPause ? 2 * _pause : _maxPause;
        Postpone(now);
        return repetitions;
    }
}
