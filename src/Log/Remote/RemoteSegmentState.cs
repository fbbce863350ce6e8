namespace KRaftSharp.Log.Remote;

/// <summary>The steps in the life of a remote segment, with Kafka's numbers (KIP-405).</summary>
public enum RemoteSegmentState : sbyte
{
    CopyStarted = 0,

    /// <summary>The only state in which a segment can be read.</summary>
    CopyFinished = 1,

    DeleteStarted = 2,

    DeleteFinished = 3,
}
