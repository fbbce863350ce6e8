using KRaftSharp.Log;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Repair;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Delivers snapshots, committed batches and leader changes to each listener in order.</summary>
/// <remarks>Runs on the driver's strand.</remarks>
internal sealed class ListenerHub(MetadataLog log, CommittedReader reader, int nodeId, RunningRepair repair)
{
    private readonly List<Entry> _entries = [];
    private LeaderAndEpoch _leader;
    private long _epochStartOffset;
    private long _highWatermark;

    /// <summary>Adds a listener. Delivery starts with the next <see cref="Advance"/>.</summary>
    public void Add(IQuorumListener listener)
    {
        Entry entry = new(listener);
        _entries.Add(entry);
        if (_leader.LeaderId is not null || _leader.Epoch > 0)
        {
            NotifyLeaderChange(entry);
        }
    }

    public void OnLeaderChanged(LeaderAndEpoch leader, long epochStartOffset)
    {
        if (_leader.IsLeader(nodeId))
        {
            reader.Forget();
        }

        _leader = leader;
        _epochStartOffset = epochStartOffset;
        foreach (Entry entry in _entries)
        {
            NotifyLeaderChange(entry);
        }
    }

    public void OnCommitted(long highWatermark) => _highWatermark = highWatermark;

    /// <summary>Takes the listeners back to the end of the log, after a truncation has removed committed records. Such
    /// records are only no-op records and changes of the leader, so a listener has nothing to undo. It gets an empty
    /// batch with the new position.</summary>
    public void OnTruncated()
    {
        long end = log.EndOffset;
        _highWatermark = Math.Min(_highWatermark, end);
        foreach (Entry entry in _entries.FindAll(entry => entry.NextOffset > end))
        {
            reader.Forget();
            entry.NextOffset = end;
            entry.Listener.HandleCommit([new(end - 1, end - 1, log.LastEpoch, log.LastTimestampMs() ?? 0, [], 0)]);
        }
    }

    /// <summary>Asks the listeners that have received all records before an offset for a snapshot. Returns false if
    /// there is no such listener.</summary>
    public bool RequestSnapshot(long endOffset)
    {
        List<Entry> able = _entries.FindAll(entry => entry.NextOffset >= endOffset);
        able.ForEach(static entry => entry.Listener.HandleSnapshotRequest());
        return able.Count > 0;
    }

    /// <summary>Delivers the next chunk to each listener.</summary>
    /// <returns>True if more remains. The caller should yield the strand and call again.</returns>
    public bool Advance()
    {
        bool isMore = false;
        long slowest = long.MaxValue;
        for (int i = 0; i < _entries.Count; i++)
        {
            Entry entry = _entries[i];
            isMore |= TryAdvance(entry) && entry.NextOffset < _highWatermark;
            slowest = Math.Min(slowest, entry.NextOffset);
        }

        reader.Trim(slowest);
        return isMore;
    }

    /// <returns>False if the listener must wait for a repair.</returns>
    private bool TryAdvance(Entry entry)
    {
        LogPoint? latest = log.LatestSnapshot;
        if (latest is { } snapshot && (entry.NextOffset < log.StartOffset || !entry.HasStarted))
        {
            if (!repair.Verify(snapshot))
            {
                return false;
            }

            entry.NextOffset = snapshot.EndOffset;
            entry.HasStarted = true;
            entry.Listener.HandleLoadSnapshot(new SnapshotFileReader(snapshot, log.Snapshots.Open(snapshot)));
        }

        if (entry.NextOffset < _highWatermark)
        {
            entry.HasStarted = true;
            IReadOnlyList<CommittedBatch> batches = reader.Read(entry.NextOffset, _highWatermark);
            if (batches.Count == 0)
            {
                repair.OnUnreadable(entry.NextOffset);
                return entry.NextOffset < log.StartOffset;
            }

            entry.NextOffset = batches[^1].LastOffset + 1;
            entry.Listener.HandleCommit(batches);
        }

        if (entry.IsLeadershipPending && entry.NextOffset >= _epochStartOffset)
        {
            entry.IsLeadershipPending = false;
            entry.Listener.HandleLeaderChange(_leader);
        }

        return true;
    }

    // A listener learns of its own leadership only after it has received all records of earlier epochs.
    private void NotifyLeaderChange(Entry entry)
    {
        entry.IsLeadershipPending = _leader.IsLeader(nodeId);
        if (!entry.IsLeadershipPending)
        {
            entry.Listener.HandleLeaderChange(_leader);
        }
    }

    private sealed class Entry(IQuorumListener listener)
    {
        public IQuorumListener Listener => listener;

        public long NextOffset { get; set; }

        public bool HasStarted { get; set; }

        public bool IsLeadershipPending { get; set; }
    }
}
