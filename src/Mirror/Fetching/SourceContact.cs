namespace KRaftSharp.Mirror.Fetching;

/// <summary>The monotonic times of a fetcher's last response, which also speaks for the partitions that it omits.
/// </summary>
internal sealed class SourceContact
{
    /// <summary>The last response plus its throttle time.</summary>
    public long HeardMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The last response that was not left empty by a quota.</summary>
    public long ObservedMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
