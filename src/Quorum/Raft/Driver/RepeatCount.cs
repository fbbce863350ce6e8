namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Counts a failure that repeats, so that only the 1st, 10th, 100th and so on are logged.</summary>
internal sealed class RepeatCount
{
    private long _nextLogged = 1;

    public long Value { get; private set; }

    /// <returns>True if this failure is to be logged.</returns>
    public bool Add()
    {
        if (++Value < _nextLogged)
        {
            return false;
        }

        _nextLogged *= 10;
        return true;
    }

    public void Reset() => (Value, _nextLogged) = (0, 1);
}
