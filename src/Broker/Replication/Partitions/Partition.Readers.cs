using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

// The fetches that wait for a change of this partition.
public sealed partial class Partition
{
    /// <summary>The sessions of consumers and the share groups, which wait for the high watermark.</summary>
    internal WatchList Consumers { get; } = new();

    /// <summary>The sessions of followers, which wait for the log end.</summary>
    internal WatchList Followers { get; } = new();

    /// <summary>Makes the followers' fetches return early, so that the followers learn of a new log start or leader
    /// epoch soon. Runs on the strand.</summary>
    internal void ShortenPolls()
    {
        foreach (Core.ReplicaProgress follower in _view.Followers)
        {
            _services.PollsOf(follower.Id).Shorten(_services.NowMs);
        }
    }

    private void WakeReaders()
    {
        using WakeScope wakes = _services.OpenWakes();
        Consumers.Wake(wakes);
        Followers.Wake(wakes);
    }

    // The log calls this in the middle of a deletion or a truncation. The readers are woken when that is complete.
    private void OnRecordsRemoved() =>
        _strand.Post(static (partition, _) => ((Partition)partition!).WakeReaders(), this, null);
}
