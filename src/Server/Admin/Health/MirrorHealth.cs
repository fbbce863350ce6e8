using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for mirrors, so that nobody learns at the failover that a standby is old.</summary>
internal static class MirrorHealth
{
    private static readonly string Unreachable = HealthCodes.MirrorUnreachable.Code;
    private static readonly string Stopped = HealthCodes.MirrorStopped.Code;
    private static readonly string Behind = HealthCodes.MirrorBehind.Code;
    private static readonly string Incomplete = HealthCodes.MirrorIncomplete.Code;

    // The same threshold as in the Prometheus alert KafkaMirrorBehind.
    private const long MaxLagAgeMs = 60_000;

    /// <summary>Returns the mirror faults for this node's sample, or null if all its mirrored topics are
    /// current.</summary>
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
                   $"Topic {same.First().Topic}{OthersOf(same.Count())}: {same.First().Cause}"),
        ];
        return faults.Count > 0 ? faults : null;
    }

    /// <param name="faults">The faults of all nodes.</param>
    public static IEnumerable<HealthReason> Reasons(MetadataImage image, IEnumerable<MirrorFault> faults)
    {
        MirrorFault[] reported = [.. faults];
        return
            from fault in reported.Concat(image.Mirrors.Definitions.Keys.SelectMany(Stored))
            group fault by (fault.Mirror, fault.Code) into same
            select ReasonOf(same.Key.Mirror, same.Key.Code, [.. same]);

        // The errors that a mirror has stored in the metadata. If the mirror cannot reach its source, each round of its
        // periodic work fails for that reason, so those errors join the finding about the unreachable source.
        IEnumerable<MirrorFault> Stored(string mirror)
        {
            bool isCutOff = reported.Any(fault => fault.Mirror == mirror && fault.Code == Unreachable);
            MirrorNotes notes = new(image.Mirrors, mirror);
            return new MirrorFindings(image, mirror).Errors().Select(error => new MirrorFault(
                mirror, isCutOff && notes.RoundErrors.Contains(error) ? Unreachable : Incomplete, [], error));
        }
    }

    private static string OthersOf(int topics) => topics > 1 ? $", the first of {topics}" : "";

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
        (string state, ConditionKind kind) = code switch
        {
            _ when code == Unreachable => ("cannot read its source", HealthCodes.MirrorUnreachable),
            _ when code == Stopped => ("has stopped topics", HealthCodes.MirrorStopped),
            _ when code == Behind => ("is more than a minute behind its source", HealthCodes.MirrorBehind),

            // A node of a newer release can send a code that this one lacks.
            _ => ("does not copy all that it should", HealthCodes.MirrorIncomplete),
        };
        string remedy = kind.Remedy.Replace("NAME", mirror, StringComparison.Ordinal);
        return kind.Finding(
            $"Mirror {mirror} {state}",
            [.. faults.SelectMany(fault => fault.Topics).Distinct().Take(ClusterHealth.MaxExamples)]) with
        {
            Code = code,
            Details =
            [
                .. faults.Select(fault => $"{fault.Cause.TrimEnd('.', ' ')}.").Distinct()
                    .Take(ClusterHealth.MaxExamples),
                $"{remedy} 'kraftsharp mirror status {mirror}' shows each topic.",
            ],
        };
    }
}
