namespace KRaftSharp.Mirror.Fetching;

/// <summary>The monotonic times of a fetcher's last response from the source. An incremental fetch omits the partitions
/// without news, so all partitions of the fetcher share these times for their <c>SourceLag</c>.</summary>
internal sealed class SourceContact
{
    /// <summary>The last response plus its throttle time.</summary>
    public long HeardMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The last response that was not left empty by a quota.</summary>
    public long ObservedMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
