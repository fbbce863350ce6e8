using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Membership;

/// <summary>A broker's log directories, as its registration and heartbeats report them. Any thread.</summary>
internal interface IReportedDirectories
{
    /// <summary>The ids of the online directories.</summary>
    IReadOnlyList<Uuid> Online { get; }

    /// <summary>The ids of the failed directories, if known.</summary>
    IReadOnlyList<Uuid> Offline { get; }

    /// <summary>The ids of the directories that accept no new replicas. Null if none was ever cordoned.</summary>
    IReadOnlyList<Uuid>? CordonedIds { get; }

    /// <summary>Sets the number of failed directories that the controller has acknowledged.</summary>
    void SetReportedCount(int count);
}
