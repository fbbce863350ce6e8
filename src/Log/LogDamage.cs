namespace KRaftSharp.Log;

/// <summary>Notes and reports the flushed records that a log turns out to lack when it is loaded.</summary>
internal sealed class LogDamage(LogOpenOptions openOptions)
{
    private bool _isFound;

    public void Report(string description)
    {
        _isFound = true;
        openOptions.Damaged?.Invoke(description);
    }

    /// <summary>Finds an end that was removed after a clean shutdown, even if the rest is valid.</summary>
    public void CheckEnd(long logEnd)
    {
        if (openOptions.HadCleanShutdown && !_isFound && logEnd < openOptions.RecoveryPoint)
        {
            Report($"{openOptions.Directory} is shorter than at the last shutdown: this replica has lost offsets "
                + $"{logEnd} to {openOptions.RecoveryPoint - 1}.");
        }
    }

    /// <summary>Deletes the <see cref="FlushMarker"/> of a log that has lost records, and then returns false.</summary>
    public bool ConfirmFlushMarker(long logEnd)
    {
        bool isWhole = !_isFound && logEnd >= openOptions.RecoveryPoint;
        if (!isWhole)
        {
            FlushMarker.Delete(openOptions.Storage, openOptions.Directory);
        }

        return isWhole;
    }
}
