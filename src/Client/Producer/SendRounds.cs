namespace KRaftSharp.Client.Producer;

/// <summary>Recognizes callers that send a fixed number of records, wait for all of them, and start again.</summary>
/// <remarks>Take a caller that sends 10 records and awaits them, again and again. After the tenth record of such a
/// round nothing more can come, so waiting for <c>linger.ms</c> would only delay it. After a series of equal rounds,
/// the producer therefore expects the same size again. A round begins with a batch that is the only one pending. All
/// values are hints, so races are harmless.</remarks>
internal sealed class SendRounds
{
    private const int MinEqualRounds = 8;
    private const int Unknown = -1;

    private int _equalRounds;
    private int _lastSize;
    private int _completed;
    private int _missing = Unknown;
    private long _completedAtMs;

    /// <summary>True while the current round has exactly the records that the earlier ones had.</summary>
    public bool IsComplete => Volatile.Read(ref _missing) == 0;

    /// <summary>True while the only caller awaits each record before it sends the next.</summary>
    public bool IsSerial => _equalRounds >= MinEqualRounds && _lastSize == 1;

    /// <summary>Begins a round. It continues the series if it follows the last result at once.</summary>
    public void Begin(long nowMs)
    {
        int step = nowMs - _completedAtMs <= 1 ? 1 : -1; // one pause, as for a commit, does not end the series
        _equalRounds = Math.Clamp((_completed == _lastSize ? _equalRounds : 0) + step, 0, MinEqualRounds + 1);
        (_lastSize, _completed) = (_completed, 0);
        Volatile.Write(ref _missing, _equalRounds >= MinEqualRounds ? _lastSize : Unknown);
    }

    /// <summary>Counts a record. Returns true if it completes the round.</summary>
    public bool Add()
    {
        if (_missing < 0)
        {
            return false;
        }

        int missing = Interlocked.Decrement(ref _missing);
        if (missing < 0)
        {
            EndSeries();
        }

        return missing == 0;
    }

    public void OnCompleted(int records, long nowMs) => (_completed, _completedAtMs) = (_completed + records, nowMs);

    public void EndSeries() => _equalRounds = 0;
}
