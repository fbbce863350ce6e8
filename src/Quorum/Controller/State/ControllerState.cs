using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The input of the controller's decisions: the latest image, the options, the clocks and the brokers' reports
/// on their logs. A decision never changes the image. It returns records, and <c>QuorumController</c> replays them.
/// </summary>
internal sealed class ControllerState(ControllerOptions options, Prng prng)
{
    public ControllerOptions Options => options;

    public Prng Prng => prng;

    /// <summary>The image, including uncommitted records.</summary>
    public MetadataImage Image { get; set; } = MetadataImage.Empty;

    /// <summary>Returns the quorum's kraft.version, which is not stored in a metadata record.</summary>
    public Func<short> KRaftVersion { get; init; } = static () => 0;

    /// <summary>Returns true if the node with an id is a voter of the quorum.</summary>
    public Func<int, bool> IsVoter { get; init; } = static _ => false;

    /// <summary>Returns the presence of the registered controller with an id.</summary>
    public Func<int, Presence> PresenceOf { get; init; } = static _ => Presence.Present;

    /// <summary>Returns the time in milliseconds since the Unix epoch, for delegation tokens.</summary>
    public Func<long> WallClockMs { get; init; } = static () => 0;

    /// <summary>Returns the time with which expired tokens are found for removal. It is the wall clock, except that
    /// nothing expires while that clock may be wrong.</summary>
    public Func<long> ExpiryClockMs { get => field ?? WallClockMs; init; }

    /// <summary>Returns the time of the monotonic clock, for the age of reports.</summary>
    public Func<long> MonotonicMs { get; init; } = static () => 0;

    /// <summary>Called with topic and partition when a leader is chosen from reported logs, and with true if that
    /// leader can lack acknowledged records.</summary>
    public Action<string, int, RecoveryCase, bool> Recovered { get; init; } = static (_, _, _, _) => { };

    /// <summary>Called with topic, partition and leader when a partition begins again with an empty log.</summary>
    public Action<TopicImage, int, int> Emptied { get; init; } = static (_, _, _) => { };

    /// <summary>False in a dry run, in which an election must not wait for the brokers' reports.</summary>
    public bool ReceivesReports { get; init; } = true;

    public LogReports Reports => field ??= new LogReports(() => Image, MonotonicMs) { AreReceived = ReceivesReports };

    public MetadataVersion MetadataVersion => Image.Features.MetadataVersion;

    /// <summary>True when eligible leader replicas are kept (KIP-966).</summary>
    public bool HasElr =>
        MetadataVersion.IsElrSupported && Image.Features.LevelOf(KnownFeatures.ElrVersion) > 0;

    /// <summary>Returns no error if the broker is registered with this epoch.</summary>
    public ErrorCode CheckEpoch(int brokerId, long epoch) =>
        Image.Cluster.Broker(brokerId) is { } broker && broker.Epoch == epoch
            ? ErrorCode.None
            : ErrorCode.StaleBrokerEpoch;

    /// <summary>The rules for changes of a topic's partitions.</summary>
    public PartitionContext ContextOf(TopicImage topic) => new(
        topic.Id, MetadataVersion, Configs.IsUncleanElectionEnabled(Image.Configs, topic.Name), HasElr,
        HasElr ? Configs.MinInsyncReplicas(Image.Configs, topic.Name) : 1, DefaultDirectoryOf)
    {
        Reports = Reports,
        Recovered = (index, found, mayLose) => Recovered(topic.Name, index, found, mayLose),
        Emptied = (index, leader) => Emptied(topic, index, leader),
    };

    /// <summary>Returns a predicate for the replicas that may lead: the broker is eligible and the log directory is
    /// online (KIP-858).</summary>
    public Func<int, bool> LeaderRule(PartitionRegistration partition, Func<int, bool>? isBrokerEligible = null) =>
        replica => (isBrokerEligible ?? Image.Cluster.IsActive)(replica)
            && Image.Cluster.Broker(replica) is { } broker && broker.IsOnline(partition.DirectoryOf(replica));

    /// <summary>Returns a broker's only log directory. A broker with several chooses one and reports it
    /// later.</summary>
    public Uuid DefaultDirectoryOf(int brokerId) => Image.Cluster.Broker(brokerId)?.Directories switch
    {
        null or [] => DirectoryIds.Migrating,
        [var only] => only,
        _ => DirectoryIds.Unassigned,
    };

    /// <summary>The effective configs of this node.</summary>
    public EffectiveConfigs Configs { get; } = new(options.StaticConfigs, options.NodeId);
}
