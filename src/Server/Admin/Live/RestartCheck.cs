using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Answers <c>safe-to-restart</c>: it finds what would break if a node were stopped now.</summary>
/// <remarks>It checks the quorum's majority, the partitions that would lose their leader or fall below
/// min.insync.replicas, and whether the node could start again with its files as they are now. The result also says
/// which findings will end by themselves. A follower that is catching up is worth waiting for, but a partition with
/// only one replica is not.</remarks>
internal static class RestartCheck
{
    /// <summary>Returns null for an unknown node.</summary>
    public static async Task<HealthResult?> RunAsync(AdminServices services, int id)
    {
        Reachability reach = await services.Watch.LookAsync();
        if (reach.Outage is { } outage)
        {
            // Without an active controller, nothing would move the node's partitions, and the outdated metadata cannot
            // tell what else would fail.
            HealthReason[] lost = [HealthCodes.Quorum.Finding(outage.Message, [])];
            return HealthResult.Of(lost) with { Outage = outage, WaitFor = lost };
        }

        IReadOnlyList<HealthReason> quorum = [];
        if (reach.Voters.Contains(id))
        {
            quorum = ClusterHealth.CheckVoterRestart(
                await QuorumCalls.TryDescribeAsync(services.Kafka), services.Image.Cluster, id,
                services.Node.Config.GetInt("controller.quorum.fetch.timeout.ms"), reach.IsUnreachable);
        }
        else if (services.Image.Cluster.Broker(id) is null)
        {
            return null;
        }

        MetadataImage image = services.Image;
        IReadOnlyList<HealthReason> failing = ClusterHealth.CheckRestart(image, services.Effective, id);
        IReadOnlyList<HealthReason> awaited =
            ClusterHealth.AwaitedReplicas(image, services.Effective, id, reach.IsUnreachable);

        // A quorum of one or two voters always loses its majority when one stops, so waiting would not help.
        HealthReason[] waitFor = [.. awaited, .. reach.Voters.Count > 2 ? quorum : []];

        // A caller asks each second while it waits, so the node reads its files only when the wait is over.
        IEnumerable<HealthReason> nextStart = waitFor.Length == 0 ? await CheckNextStartAsync(services, reach, id) : [];
        return HealthResult.Of([.. failing.Count > 0 ? failing : awaited, .. quorum, .. nextStart]) with
        {
            WaitFor = waitFor,
        };
    }

    private static async Task<IEnumerable<HealthReason>> CheckNextStartAsync(
        AdminServices services, Reachability reach, int id)
    {
        using IDisposable scope = AdminCaller.AsNode();
        await (id == reach.Self ? services.CheckNextStartAsync() : Task.CompletedTask);
        (NodeSample[] samples, int[] silent, _) = await new PeerSamples(services.Node, services.Peers, services.Time)
            .CollectAsync(reach, checksNextStart: true, only: id);
        return (id == reach.Self ? services.NextStartWarning() : samples.FirstOrDefault()?.NextStart) is { } warning
            ? [FailureCodes.RestartWouldFail.Finding($"Node {id}: {warning}", [])]
            : SilenceHealth.Reasons(silent);
    }
}
