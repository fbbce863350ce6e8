using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Finds what the stop of a node would break, and what of that is worth waiting for.</summary>
internal static class RestartCheck
{
    /// <summary>Returns null for an unknown node.</summary>
    public static async Task<HealthResult?> RunAsync(AdminServices services, int id)
    {
        Reachability reach = await services.Watch.LookAsync();
        if (reach.Outage is { } outage)
        {
            // Nothing would move the node's partitions, and the metadata cannot tell what else would fail.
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

        // One or two voters never have a majority without one of them.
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
        (NodeSample[] samples, int[] silent) = await new PeerSamples(services.Node, services.Peers, services.Time)
            .CollectAsync(reach, checksNextStart: true, only: id);
        return (id == reach.Self ? services.NextStartWarning() : samples.FirstOrDefault()?.NextStart) is { } warning
            ? [FailureCodes.RestartWouldFail.Finding($"Node {id}: {warning}", [])]
            : SilenceHealth.Reasons(silent);
    }
}
