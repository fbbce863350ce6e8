using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for mirrors, so that nobody learns at the failover that a standby is old.</summary>
internal static class MirrorHealth
{
    private const string Unreachable = "mirror-unreachable";
    private const string Stopped = "mirror-stopped";
    private const string Behind = "mirror-behind";
    private const string Incomplete = "mirror-incomplete";

    // As in the alert KafkaMirrorBehind.
    private const long MaxLagAgeMs = 60_000;

    /// <summary>Returns the part of a node's sample, or null if its topics are current.</summary>
    public static List<MirrorFault>? FaultsOf(IEnumerable<MirroredTopicStatus> topics, DateTimeOffset now)
    {
        List<MirrorFault> faults =
        [
            .. from topic in topics
               let fault = FaultOf(topic, now)
               where fault is not null
               group (topic.Topic, fault.Value.Cause) by (topic.Mirror, fault.Value.Code) into same
               select new MirrorFault(
                   same.Key.Mirror, same.Key.Code, [.. same.Select(one => one.Topic).Take(ClusterHealth.MaxExamples)],
                   $"Topic {same.First().Topic}: {same.First().Cause}"),
        ];
        return faults.Count > 0 ? faults : null;
    }

    /// <param name="faults">The faults of all nodes.</param>
    public static IEnumerable<HealthReason> Reasons(MetadataImage image, IEnumerable<MirrorFault> faults) =>
        from fault in faults.Concat(
            from mirror in image.Mirrors.Definitions.Keys
            from error in new MirrorFindings(image, mirror).Errors()
            select new MirrorFault(mirror, Incomplete, [], error))
        group fault by (fault.Mirror, fault.Code) into same
        select ReasonOf(same.Key.Mirror, same.Key.Code, [.. same]);

    private static (string Code, string Cause)? FaultOf(MirroredTopicStatus topic, DateTimeOffset now)
    {
        string reason = topic.Reason is { } text ? $"{text.TrimEnd('.')}. " : "";
        return topic.State switch
        {
            MirrorState.Unreachable => (Unreachable, $"{reason}No contact since {Ago(topic.SilentMs)}"),
            MirrorState.Stopped => (Stopped, reason),
            MirrorState.Mirroring when topic.LagAgeMs > MaxLagAgeMs =>
                (Behind, $"{reason}It has not caught up since {Ago(topic.LagAgeMs)}"),
            _ => null,
        };

        string Ago(long ms) => $"{now.AddMilliseconds(-ms):u}";
    }

    private static HealthReason ReasonOf(string mirror, string code, MirrorFault[] faults)
    {
        string state = code switch
        {
            Unreachable => "cannot reach its source",
            Stopped => "has stopped topics",
            Behind => "is more than a minute behind its source",
            _ => "does not copy all that it should",
        };
        return new HealthReason(
            HealthStatus.Yellow, code, $"Mirror {mirror} {state}",
            [.. faults.SelectMany(fault => fault.Topics).Distinct().Take(ClusterHealth.MaxExamples)])
        {
            Details =
            [
                .. faults.Select(fault => $"{fault.Cause.TrimEnd('.', ' ')}.").Distinct()
                    .Take(ClusterHealth.MaxExamples),
                $"'kraftsharp mirror status {mirror}' shows each topic.",
            ],
        };
    }
}
