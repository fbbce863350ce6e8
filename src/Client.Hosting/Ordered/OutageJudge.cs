namespace KRaftSharp.Client.Hosting;

/// <summary>Decides from the results of a service's calls whether a failed record is bad, or has met an outage.
/// Thread-safe.</summary>
/// <remarks>If a handler's database is down, every record fails, and their retries would only turn them into dead
/// letters. If one record is bad, waiting for it would block its partition. So a record counts as bad if it fails both
/// before and after another call succeeds. Where no other call runs, records of other keys behind it are tried as
/// witnesses: if offset 7 fails, 8 succeeds and 7 fails again, then 7 is bad. A witness overtakes good records if the
/// outage ends just before its call, so witnesses are few. Without this proof, a record that fails with a database's
/// error keeps waiting, and one with any other error waits for at most <paramref name="grace"/>.</remarks>
internal sealed class OutageJudge(TimeSpan grace, TimeProvider time)
{
    // A row is the records that have failed since the last success. These are the lengths at which it looks like an
    // outage. A longer row is needed for a familiar kind: a type of exception that bad records have had before.
    private const int ShortestRow = 2;
    private const int UsualRow = 3;
    private const int FamiliarRow = 16;

    // A record with a transient error counts as bad only after this many strikes (see Suspect.Strikes), because a
    // database that has just come back still fails some calls.
    private const int StrikesToBlame = 3;
    private const int MaxDoublings = 10;

    // The number of witnesses of failed keys that a trial may have for each period that its suspect has waited.
    private const int WitnessesPerPeriod = 2;

    private readonly Lock _lock = new();
    private readonly HashSet<Type> _kindsOfBadRecords = [];

    // A success ends the row, and resets these.
    private readonly HashSet<Type> _kindsInRow = [];
    private readonly HashSet<Type> _kindsPastGrace = [];
    private int _row;
    private long? _graceStart;

    private long _rowNumber = 1;
    private long _rowStart;
    private long _sequence;
    private long _lastSuccess;
    private long? _lastTrial;
    private long? _lastTrialOfFailedKeys;
    private int _waiting;
    private volatile int _rowOfOutage = ShortestRow;

    /// <summary>True while records wait, and several have failed since the last success.</summary>
    public bool IsDown => Volatile.Read(ref _waiting) > 0 && Volatile.Read(ref _row) >= _rowOfOutage;

    /// <summary>Returns true if no other record than this one waits.</summary>
    public bool WaitsAlone(Suspect suspect) => suspect.IsWaiting && Volatile.Read(ref _waiting) == 1;

    /// <param name="followsFailure">False if the record has not failed before, which spares a look at the clock.
    /// </param>
    public Call Begin(bool followsFailure = true) => new(
        Interlocked.Increment(ref _sequence), Volatile.Read(ref _lastSuccess),
        followsFailure ? time.GetTimestamp() : 0);

    public void Succeed(Call call)
    {
        lock (_lock)
        {
            _lastSuccess = Math.Max(_lastSuccess, call.Sequence);
            if (call.Sequence < _rowStart)
            {
                return; // it can have done its work before the outage
            }

            (_row, _graceStart) = (0, null);
            _rowNumber++;
            _kindsInRow.Clear();
            _kindsPastGrace.Clear();
        }
    }

    /// <summary>Notes that a record has failed alone.</summary>
    public void Fail(Suspect suspect, Call call, Exception error)
    {
        lock (_lock)
        {
            if (suspect.LastFailure is (long sequence, long timestamp))
            {
                // Only the success of a call that began after this record's previous failure counts. An earlier call
                // can have done its work before the outage began.
                suspect.OthersSucceed = call.LastSuccess > sequence;
                suspect.Waited += time.GetElapsedTime(timestamp, call.Timestamp);
            }

            long now = Interlocked.Increment(ref _sequence);
            suspect.LastFailure = (now, time.GetTimestamp());
            suspect.Kind = error.GetBaseException().GetType();
            OutageSign sign = Outages.SignOf(error);
            suspect.IsTransient = sign >= OutageSign.Likely;
            suspect.NeedsProof = sign >= OutageSign.OfDatabase;

            // A record with a database's error waits for proof even if it is bad. If bad records have had this kind of
            // error before, a longer row is needed to assume an outage, so that frequent bad records do not slow down
            // the good ones.
            bool isFrequent = suspect.NeedsProof && !suspect.IsTransient && IsFamiliar(suspect);
            _rowOfOutage = isFrequent ? FamiliarRow : ShortestRow;
            if (suspect.IsTransient && suspect.Waited >= grace && (suspect.OthersSucceed || suspect.Strikes > 0))
            {
                suspect.Strikes++;
            }

            if (!suspect.OthersSucceed && suspect.RowNumber != _rowNumber)
            {
                suspect.RowNumber = _rowNumber;
                _kindsInRow.Add(suspect.Kind);
                _rowStart = _row++ == 0 ? now : _rowStart;
            }
        }
    }

    /// <summary>Returns the witnesses to try now for a record that has just failed, in their order.</summary>
    /// <param name="following">Returns at most the given number of the records that wait behind the failed one.</param>
    public T[] ChooseWitnesses<T>(Suspect suspect, Func<int, T[]> following)
    {
        if (CountWitnesses(suspect) is not (> 0 and int count) || following(count) is not [_, ..] witnesses)
        {
            return [];
        }

        lock (_lock)
        {
            if (HasRareTrials(suspect))
            {
                _lastTrial = time.GetTimestamp();
                suspect.Trials++;
                suspect.NextTrial = 2 * suspect.Waited;
                suspect.NextProbe = witnesses.Length < count ? suspect.Waited + grace : null;
            }

            return witnesses;
        }
    }

    /// <summary>Returns true if one record that has arrived since the last trial may be a witness now.</summary>
    /// <remarks>If two bad records have waited on an idle topic all night, their next trial is hours away. A good
    /// record that arrives behind them in the morning must not wait for it.</remarks>
    public bool TryBeginProbe(Suspect suspect)
    {
        lock (_lock)
        {
            bool isDue = suspect.Waited >= suspect.NextProbe;
            if (isDue)
            {
                suspect.NextProbe = suspect.Waited + grace;
            }

            return isDue;
        }
    }

    /// <summary>Returns the witnesses to try now although an earlier record of their key has failed.</summary>
    /// <remarks>If an outage ends during these calls, the earlier records become dead letters although they are good.
    /// So the calls are few, and the whole worker has at most one such trial in each period, however many keys wait.
    /// </remarks>
    /// <param name="following">Returns at most the given number of such records.</param>
    public T[] ChooseOfFailedKeys<T>(Suspect suspect, TimeSpan period, Func<int, T[]> following)
    {
        lock (_lock)
        {
            if (suspect.Waited < period || (_lastTrialOfFailedKeys is { } last && time.GetElapsedTime(last) < period))
            {
                return [];
            }
        }

        T[] witnesses = following(int.CreateSaturating(WitnessesPerPeriod * (suspect.Waited / period)));
        if (witnesses.Length > 0)
        {
            lock (_lock)
            {
                _lastTrialOfFailedKeys = time.GetTimestamp();
            }
        }

        return witnesses;
    }

    /// <summary>Returns true if a record that has just failed must not wait any longer.</summary>
    public bool Blames(Suspect suspect)
    {
        lock (_lock)
        {
            if (suspect.IsTransient)
            {
                return suspect.Strikes >= StrikesToBlame;
            }

            if (suspect.OthersSucceed)
            {
                _kindsOfBadRecords.Add(suspect.Kind);
                return true;
            }

            if (suspect.NeedsProof)
            {
                return false;
            }

            int needed = IsFamiliar(suspect) ? FamiliarRow : ShortestRow;
            if (_kindsPastGrace.Contains(suspect.Kind) || (_row < needed && !suspect.IsWaiting))
            {
                return true;
            }

            if (time.GetElapsedTime(_graceStart ??= time.GetTimestamp()) < grace)
            {
                return false;
            }

            _kindsInRow.Add(suspect.Kind);
            _kindsPastGrace.UnionWith(_kindsInRow);
            _kindsOfBadRecords.UnionWith(_kindsInRow);
            _graceStart = null;
            return true;
        }
    }

    /// <returns>True if no other record waits.</returns>
    public bool BeginWait(Suspect suspect)
    {
        lock (_lock)
        {
            bool isNew = !suspect.IsWaiting;
            suspect.IsWaiting = true;
            return isNew && ++_waiting == 1;
        }
    }

    /// <returns>True if the record was the last one that waited.</returns>
    public bool EndWait(Suspect suspect)
    {
        lock (_lock)
        {
            bool isLast = suspect.IsWaiting && --_waiting == 0;
            suspect.IsWaiting = false;
            _graceStart = isLast ? null : _graceStart;
            return isLast;
        }
    }

    private bool IsFamiliar(Suspect suspect) => _kindsOfBadRecords.Contains(suspect.Kind);

    private int RowToWait(Suspect suspect) => IsFamiliar(suspect) ? FamiliarRow : UsualRow;

    private bool HasRareTrials(Suspect suspect) =>
        suspect.IsTransient || (suspect.NeedsProof && _row >= RowToWait(suspect));

    private int CountWitnesses(Suspect suspect)
    {
        lock (_lock)
        {
            if (suspect.OthersSucceed && !suspect.IsTransient)
            {
                return 0;
            }

            if (HasRareTrials(suspect))
            {
                // Each trial waits twice as long as the previous one, and tries twice as many witnesses. So the trials
                // eventually reach a good record, however many bad ones follow each other.
                bool isDue = suspect.Strikes == 0 && suspect.Waited >= grace && suspect.Waited >= suspect.NextTrial
                    && (_lastTrial is not { } last || time.GetElapsedTime(last) >= grace);
                int first = suspect.IsTransient ? 1 : 2 * RowToWait(suspect);
                return isDue ? first << Math.Min(suspect.Trials, MaxDoublings) : 0;
            }

            if (suspect.NeedsProof)
            {
                return RowToWait(suspect) - 1; // also during its wait, because the witnesses can arrive later
            }

            return suspect.IsWaiting || _kindsPastGrace.Contains(suspect.Kind) ? 0 : RowToWait(suspect) - _row;
        }
    }

    /// <summary>The start of a call to the handler.</summary>
    /// <param name="LastSuccess">The highest sequence of the calls that had succeeded by then.</param>
    public readonly record struct Call(long Sequence, long LastSuccess, long Timestamp);
}
