using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft;

/// <summary>A node's replica in the metadata quorum, as a voter or an observer.</summary>
public interface IQuorum
{
    int NodeId { get; }

    /// <summary>The last known leader and epoch. Any thread.</summary>
    LeaderAndEpoch Leader { get; }

    /// <summary>True if a leader has served this replica within the fetch timeout, or if this replica leads a majority.
    /// The last known leader may have resigned long ago. Any thread.</summary>
    bool HasWorkingLeader { get; }

    /// <summary>Null unless this replica knows of a voter whose vote does not count. Any thread.</summary>
    QuorumWait? Wait { get; }

    /// <summary>Null until this replica has seen a record committed. Any thread.</summary>
    QuorumHistory? History { get; }

    /// <summary>The cause and the remedy while another node has another history, or null. Any thread.</summary>
    string? Conflict { get; }

    /// <summary>True if a majority had lost metadata files when this replica was last elected. Any thread.</summary>
    bool MayHaveLostCommits { get; }

    /// <summary>The end of the committed records. It can lag behind the leader's. Any thread.</summary>
    long HighWatermark { get; }

    /// <summary>The offset after the last record. Any thread.</summary>
    long LogEndOffset { get; }

    /// <summary>The newest snapshot; any thread.</summary>
    LogPoint? LatestSnapshotId { get; }

    /// <summary>The latest voter set in the local log, even if it is uncommitted. Any thread.</summary>
    VoterSet Voters { get; }

    /// <summary>The leader's endpoint, if known. Any thread.</summary>
    PeerEndpoint? LeaderEndpoint { get; }

    /// <summary>The kraft.version. Level 1 enables dynamic voters (KIP-853). Any thread.</summary>
    short KRaftVersion { get; }

    /// <summary>Returns the monotonic time at which an observer last fetched from this leader, or null if the leader
    /// knows no such observer. Any thread.</summary>
    long? LastObservedMs(int nodeId);

    /// <summary>Adds a listener, which first receives the latest snapshot and all committed batches. Any
    /// thread.</summary>
    void Register(IQuorumListener listener);

    /// <summary>
    /// Appends records and returns the last offset, or null if this node is not the leader of <paramref name="epoch"/>.
    /// Records that <see cref="IQuorumListener.HandleCommit"/> has not delivered by the next leader change may be lost.
    /// </summary>
    /// <remarks>Any thread, but one caller at a time (the controller's strand). Does not wait for the disk. Appends
    /// during a flush share the next flush.</remarks>
    /// <param name="epoch">The epoch in which the records were decided.</param>
    /// <param name="records">One or more records.</param>
    /// <param name="atomic">True to write one batch, so that all records or none commit. False allows several
    /// batches.</param>
    /// <exception cref="RecordBatchTooLargeException">An atomic append or a single record exceeds
    /// <see cref="RaftOptions.MaxBatchBytes"/>.</exception>
    long? TryAppend(int epoch, IReadOnlyList<VersionedRecord> records, bool atomic = true);

    /// <summary>Upgrades kraft.version on the leader. Writes the voters to the log and enables voter changes. Any
    /// thread.</summary>
    /// <param name="epoch">The expected leader epoch.</param>
    /// <param name="level">The target level.</param>
    /// <param name="validateOnly">True to validate the upgrade without applying it.</param>
    /// <param name="completion">
    /// Called once, on any thread. The code is NONE after the commit, NOT_CONTROLLER if this node is not the leader or
    /// loses leadership, INVALID_UPDATE_VERSION with a reason if the upgrade is invalid, or REQUEST_TIMED_OUT if no
    /// majority responds in time.
    /// </param>
    void UpgradeKRaftVersion(int epoch, short level, bool validateOnly, Action<ErrorCode, string?> completion);

    /// <summary>Resigns if this node is the leader of <paramref name="epoch"/>. Any thread.</summary>
    void Resign(int epoch);

    /// <summary>
    /// Starts a snapshot of everything before <paramref name="id"/>, which must be committed and the end of a batch.
    /// </summary>
    /// <returns>Null if a snapshot with the same or a higher offset exists.</returns>
    ISnapshotWriter? CreateSnapshot(LogPoint id, long lastContainedTimestampMs);

    /// <summary>Handles Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch of the metadata topic, FetchSnapshot,
    /// DescribeQuorum, AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter. Any thread.</summary>
    /// <param name="request">The request. It must stay valid until the response callback runs.</param>
    /// <param name="version">The API version of the request and the response.</param>
    /// <param name="respond">Called exactly once, on any thread, possibly inside this call. Its optional second
    /// argument owns the byte fields of the response. Dispose it after sending.</param>
    void Handle(IApiMessage request, short version, Action<IApiMessage, IDisposable?> respond);

    /// <summary>Recovers the log and joins the quorum.</summary>
    Task StartAsync();

    /// <summary>Resigns leadership, completes parked requests and closes the log.</summary>
    Task ShutdownAsync();
}
