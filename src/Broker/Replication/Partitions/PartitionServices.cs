using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Throttling;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The services that all partitions of a node share.</summary>
internal sealed class PartitionServices
{
    private readonly ConcurrentDictionary<int, FollowerPolls> _followers = new();
    private readonly ConcurrentDictionary<string, TopicTraffic> _traffic = new(StringComparer.Ordinal);

    public required ReplicationOptions Options { get; init; }

    public required TimeProvider Time { get; init; }

    public required IReplicaEligibility Eligibility { get; init; }

    public required ILogger Logger { get; init; }

    public required AlterPartitionSender IsrChanges { get; init; }

    public required IFollowedPartitions Fetchers { get; init; }

    public required LogStartSaver LogStarts { get; init; }

    /// <summary>Returns true for a topic that only a mirror or a restore may write.</summary>
    public required Func<Uuid, bool> IsClosed { get; init; }

    /// <summary>Returns the space of the log directory that holds a path, or null without a reserve.</summary>
    public Func<string, DirectorySpace?> SpaceOf { get; init; } = static _ => null;

    /// <summary>The leader-side replication throttle.</summary>
    public required ReplicationThrottle Throttle { get; init; }

    /// <summary>Takes a failed log directory offline. Any other error ends the node.</summary>
    public required Action<Exception> OnStorageError { get; init; }

    /// <summary>Runs work that waits for the disk on another thread. Null in a single-threaded environment.</summary>
    public Action<Action>? Offload { get; init; }

    /// <summary>Moves work that can run in parallel to another thread. Null without spare cores.</summary>
    public Action<Action>? Spread { get; init; }

    /// <summary>Runs a consumer's read of old records on another thread. Null in a single-threaded environment.
    /// </summary>
    public Action<Action>? OffloadRead { get; init; }

    /// <summary>Null on a node without tiered storage. Set before the node serves.</summary>
    public IRemoteReads? RemoteReads { get; set; }

    /// <summary>The traffic of every topic that has had a partition here. Any thread.</summary>
    public IEnumerable<TopicTraffic> Traffic => _traffic.Values;

    public required FlushSlots Flushes { get; init; }

    public LeaderLease Lease { get; } = new();

    public RejectedBatches Rejected { get; } = new();

    public long NowMs => Time.MonotonicMs();

    private WakeThreads? WakeThreads => Spread is null ? null : field ??= new WakeThreads(Spread, OnStorageError);

    /// <summary>Opens a wake list that uses the spare cores if it gets long.</summary>
    public WakeScope OpenWakes() => WakeList.Open(WakeThreads);

    public FollowerPolls PollsOf(int followerId) => _followers.GetOrAdd(followerId, static _ => new FollowerPolls());

    /// <summary>Makes the fetches of followers that have just joined the ISR return early. Such a follower moves the
    /// partition to its fetcher for in-sync replicas. That fetcher's parked request does not name the partition, so it
    /// has to return soon.</summary>
    public void ShortenJoinersPolls(ReplicaView before, ReplicaView now)
    {
        foreach (int id in before.IsLeader && now.IsLeader ? now.Isr.Except(before.Isr) : [])
        {
            PollsOf(id).Shorten(NowMs);
        }
    }

    /// <summary>The counters of a topic, which its partitions on this node share.</summary>
    public TopicTraffic TrafficOf(string topic) => _traffic.GetOrAdd(topic, static name => new TopicTraffic(name));

    public ReplicaSpace NewSpace(PartitionLog log) =>
        new(SpaceOf(log.Directory), log.TopicPartition.Topic, Options.BrokerId);

    /// <summary>Removes the counters of a deleted topic.</summary>
    public void ForgetTraffic(string topic) => _traffic.TryRemove(topic, out _);
}
