namespace KRaftSharp.Log.Cleaning;

/// <summary>The replicas that need the tombstones and markers of a log. Exact on the owner's strand.</summary>
public interface IReplicaSet
{
    /// <summary>True if all are in the ISR, and so have all that the cleaner may touch.</summary>
    bool IsInSync { get; }

    /// <summary>The lowest log end of those that are catching up from this log, or the maximum.</summary>
    long CopiedTo { get; }
}
